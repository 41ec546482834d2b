/* session.h -- opens sessions and encodes requests for zkload. */
#ifndef ZK_BENCH_SESSION_H
#define ZK_BENCH_SESSION_H

#include <stddef.h>

#include "options.h"

enum { HELLO_BYTES = 49, ROOT_BYTES_MAX = 120, PATH_BYTES_MAX = 256, REQUEST_BYTES_MAX = 128 + PATH_BYTES_MAX };

/* Writes "WHAT: reason" and ends the program. */
void die(const char *what) __attribute__((noreturn));

/* As realloc; ends the program if there is no memory. */
void *resized(void *memory, size_t size);

/* A socket that is connected to SERVER and waits.  Ends the program on failure. */
int session_connect(const struct sockaddr_in *server);

/* Write all BYTES to the socket FD, which waits.  Ends the program on failure. */
void session_write(int fd, const uint8_t *bytes, size_t size);

/* Write the request for a new session, HELLO_BYTES long, to TO. */
void session_put_hello(uint8_t *to, int timeout_ms);

/* Does ANSWER, a frame without its length, accept the session? */
bool session_is_accepted(const uint8_t *answer, size_t size);

/* Open a session at SERVER, authenticate if OPTIONS have a credential, and return its socket, which waits.
 * Ends the program on failure. */
int session_open(const struct sockaddr_in *server, const options_t *options);

/* Write the request OP of PATH to TO, which has REQUEST_BYTES_MAX bytes and SIZE for the data; FLAGS are those of a
 * create, or READ_WATCH.  Returns its length. */
size_t session_put_request(uint8_t *to, uint32_t xid, int op, const char *path, const uint8_t *data,
                           size_t size, uint32_t flags);

/* The same without length and header, as a multi has it.  Returns the position after it. */
uint8_t *session_put_body(uint8_t *to, int op, const char *path, const uint8_t *data, size_t size, uint32_t flags);

/* Create znodes 0 to COUNT - 1 through the socket FD, WINDOW requests at a time.  PATH_OF writes the path of one and
 * returns whether it has data.  Returns how many were refused, without those that existed.  With --update it sets
 * their data instead. */
typedef bool path_of_t(char *path, const options_t *options, long number);
long session_create_all(int fd, const options_t *options, long count, int window,
                        path_of_t *path_of);

/* Write PREFIX and NUMBER, with at least WIDTH digits, to TO; returns the end of the text. */
char *put_name(char *to, const char *prefix, long number, int width);

/* Paths: of a key, and of the znodes of --fill, where each thousand has a parent: number 0 is the first parent. */
bool key_path(char *path, const options_t *options, long number);
bool fill_path(char *path, const options_t *options, long number);
long fill_total(long leaves); /* with their parents */
long fill_leaf(long leaf);    /* the number of a leaf for fill_path */

#endif
