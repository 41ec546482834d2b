/* survey.h -- sends a question to all members through one session, and decodes their answers. */
#ifndef ZK_SURVEY_SURVEY_H
#define ZK_SURVEY_SURVEY_H

#include "base/arena.h"
#include "base/json.h"
#include "wire/code.h"
#include "wire/survey.h"

/* A session in which questions are asked. */
typedef struct zk_survey_asker {
    /* Send RECORD of kind DESC as OPCODE, wait, and decode the answer as REPLY_DESC (NULL: not at all) into REPLY. */
    int32_t (*call)(void *baton, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                    const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena);
    void *baton;
    const char *chroot; /* NULL or "": none */
    zk_arena_t *arena;  /* for all results */
} zk_survey_asker_t;

typedef struct zk_survey_member {
    int64_t sid;
    int32_t code; /* as in a survey_part */
    void *answer; /* the decoded record; NULL: it is missing, and `code` says why */
    zk_str_t rest; /* the bytes after that record */
} zk_survey_member_t;

/* The first member is the server of the session, and has answered; the others follow by their ids. */
typedef struct zk_survey {
    zk_survey_member_t *members;
    int32_t count;
} zk_survey_t;

/* Ask QUESTION, a record of kind DESC, whose answers are of kind ANSWER_DESC.  Returns what the server of the session
 * says: a zk_code_t, or ZK_SURVEY_TOO_LONG.  UNIMPLEMENTED: it is ZooKeeper, and has closed the
 * connection.  SURVEY is empty unless the code is 0. */
int32_t zk_survey_ask(const zk_survey_asker_t *asker, zk_survey_kind_t kind, const zk_record_desc_t *desc,
                      const void *question, const zk_record_desc_t *answer_desc, zk_survey_t *survey);
/* The same, of the server of the session only. */
int32_t zk_survey_ask_here(const zk_survey_asker_t *asker, zk_survey_kind_t kind, const zk_record_desc_t *desc,
                           const void *question, const zk_record_desc_t *answer_desc, zk_survey_t *survey);

/* Why a member with CODE has not answered, to follow "server 3 ". */
const char *zk_survey_why(int32_t code);
/* Write the member "missing": [{"server":3,"reason":"..."}]. */
void zk_survey_write_missing(zk_json_writer_t *json, const zk_survey_t *survey);

/* PATH as the servers know it, and as the asker does. */
zk_str_t zk_survey_path_absolute(const zk_survey_asker_t *asker, zk_str_t path);
zk_str_t zk_survey_path_relative(const zk_survey_asker_t *asker, zk_str_t path);

/* The place of NAME in NAMES, which end with NULL; -1: it is not there. */
int32_t zk_survey_find_name(const char *const *names, const char *name);

#endif
