/* prompt.c -- asks the user at the terminal: yes or no, or for a password. */
#include "cli/prompt.h"

#include <stdio.h>
#include <string.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/value.h"
#include "cli/output.h"

enum { LINE_BYTES_MAX = 1024 };

static bool ask(const char *question, bool takes_letter)
{
    char answer[LINE_BYTES_MAX];

    if (!plat_input_is_terminal())
        return false;
    fflush(stdout);
    fprintf(stderr, "%s (yes/no) ", question);
    fflush(stderr);
    return plat_input_read_line(answer, sizeof(answer)) &&
           (zk_value_same_word(answer, "yes") || (takes_letter && zk_value_same_word(answer, "y")));
}

bool zk_prompt_confirm(const char *question)
{
    return ask(question, true);
}

bool zk_prompt_confirm_deletion(const char *question)
{
    return ask(question, false);
}

const char *zk_prompt_secret(const char *prompt, apr_pool_t *pool)
{
    char *line = apr_palloc(pool, LINE_BYTES_MAX);
    bool is_typed;

    if (!plat_input_is_terminal())
        return NULL;
    fflush(stdout);
    is_typed = plat_input_ask_secret(prompt, line, LINE_BYTES_MAX);
    fputs("\n", stderr);
    return is_typed && line[0] != '\0' ? line : NULL;
}

const char *zk_prompt_password(const char *what, apr_pool_t *pool)
{
    return zk_prompt_secret(apr_pstrcat(pool, "Password of ", what, ": ", NULL), pool);
}

apr_status_t zk_prompt_repeat(const char *password, apr_pool_t *pool, zk_note_t *note)
{
    const char *repeated = zk_prompt_secret("Password again: ", pool);

    return repeated != NULL && strcmp(repeated, password) == 0 ? APR_SUCCESS
                                                               : zk_note(note, ZK_E_USAGE, "the passwords differ");
}
