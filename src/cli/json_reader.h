/* json_reader.h -- reads JSON, for import.
 *
 * The reader reads one value after the other and stops at the first error; it checks everything:
 * the end of the text, the depth, and that strings are UTF-8. */
#ifndef ZK_CLI_JSON_READER_H
#define ZK_CLI_JSON_READER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"

typedef struct zk_cli_json {
    const uint8_t *start;
    const uint8_t *at;
    const uint8_t *end;
    zk_arena_t *arena;
    zk_note_t *note; /* the first error */
    bool has_failed;
} zk_cli_json_t;

/* Create a reader of TEXT; strings are allocated in ARENA. */
zk_cli_json_t zk_cli_json_reader(zk_str_t text, zk_arena_t *arena, zk_note_t *note);

/* Report an error at this place; only the first one is kept.  Returns false. */
bool zk_cli_json_fail(zk_cli_json_t *json, const char *format, ...) ZK_PRINTF(2, 3);

/* Read '{' or '['. */
bool zk_cli_json_open(zk_cli_json_t *json, char bracket);

/* Whether another member or element follows, with *IS_FIRST true at the beginning; otherwise reads
 * the closing BRACKET. */
bool zk_cli_json_more(zk_cli_json_t *json, char bracket, bool *is_first);

/* Read the name of a member, and its colon. */
zk_str_t zk_cli_json_key(zk_cli_json_t *json);

/* Read a string, NUL-terminated in the arena; null after an error. */
zk_str_t zk_cli_json_take_string(zk_cli_json_t *json);

/* Read an integer from MIN to MAX. */
int64_t zk_cli_json_take_integer(zk_cli_json_t *json, int64_t min, int64_t max);

/* If WORD (null, true) comes next, read it and return true. */
bool zk_cli_json_take_word(zk_cli_json_t *json, const char *word);

/* True when only blanks are left and there was no error. */
bool zk_cli_json_finish(zk_cli_json_t *json);

#endif
