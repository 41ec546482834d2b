/* main.c -- zkcli: initialises the process and runs the program. */
#include <stdlib.h>
#include <apr_general.h>

#include "base/plat.h"
#include "cli/options.h"
#include "zkcli/program.h"

int main(int argc, const char *const *argv, const char *const *environment)
{
    int exit_code;

    plat_process_init();
    if (apr_app_initialize(&argc, &argv, &environment) != APR_SUCCESS)
        return EXIT_FAILURE;
    exit_code = zk_cli_main(argc, zk_arguments_translate_help(argc, argv));
    apr_terminate();
    return exit_code;
}
