/* test_security.c -- tests what zkcli prepares for TLS and SASL, without a terminal to ask for passwords. */
#include "zkcli/security.h"

#include <string.h>
#include <apr_strings.h>

#include "lib/texts.h"
#include "lib/zk_test.h"

static zk_cli_options_t options;
static zk_cli_security_t security;
static zk_buffer_t complaints;
static zk_note_t note;

static void setup(void)
{
    memset(&options, 0, sizeof(options));
    complaints = ZK_BUFFER_INIT;
    note.text[0] = '\0';
}

static void teardown(void)
{
    zk_cli_security_free(&security);
    zk_buffer_free(&complaints);
}

static bool prepare(void)
{
    zk_cli_security_free(&security);
    zk_buffer_clear(&complaints);
    return zk_cli_security_prepare(&security, &options, &complaints, zk_test_pool(), &note);
}

/* Set NAME as an option for a JVM does. */
static void set_property(const char *name, const char *value)
{
    zk_client_config_define(&options.properties, name, value, zk_test_pool());
}

static void without_options_connections_are_plain(void)
{
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NULL(security.tls);
    CU_ASSERT_PTR_NULL(security.initiator);
    set_property("zookeeper.ssl.trustStore.location", "/none"); /* matters only with TLS */
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NULL(security.tls);
}

static void tls_is_never_left_out_when_it_is_asked_for(void)
{
    set_property("zookeeper.client.secure", "true");
    set_property("zookeeper.ssl.trustStore.location", "/none/ca.pem");
    CU_ASSERT_FALSE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, zk_tls_is_available() ? "/none/ca.pem" : "no TLS"));
    options.security.ca = "/none/other.pem"; /* an option counts more than a property */
    CU_ASSERT_FALSE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, zk_tls_is_available() ? "/none/other.pem" : "no TLS"));
}

static void a_user_needs_a_password(void)
{
    const char *path = zk_test_path("password");

    options.security.user = "bob";
    options.security.password_file = path;
    CU_ASSERT_FALSE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, path));
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, "cannot read"));
    zk_test_write_text(path, "\xef\xbb\xbf\r\n"); /* a byte-order mark is no password */
    CU_ASSERT_FALSE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, "no password"));
    zk_test_write_text(path, "secret\n");
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NOT_NULL(security.initiator);
    CU_ASSERT_PTR_NULL(strstr(note.text, "secret"));
}

static void a_section_of_the_jaas_file_logs_in(void)
{
    const char *path = zk_test_path("jaas.conf");

    zk_test_write_text(path,
                       "Client { org.apache.zookeeper.server.auth.DigestLoginModule required\n"
                       " username=\"bob\" password=\"secret\"; };\n");
    set_property("java.security.auth.login.config", path);
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NOT_NULL(security.initiator);
    set_property("zookeeper.sasl.client", "false");
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NULL(security.initiator);
}

static void without_a_usable_section_there_is_a_note_and_no_login(void)
{
    const char *path = zk_test_path("jaas.conf");

    set_property("java.security.auth.login.config", path); /* there is no such file */
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(zk_test_buffer_text(&complaints), "without a SASL login"));
    zk_test_write_text(path,
                       "Server { org.apache.zookeeper.server.auth.DigestLoginModule required\n"
                       " user_bob=\"secret\"; };\n");
    CU_ASSERT_TRUE(prepare());
    CU_ASSERT_PTR_NULL(security.initiator);
    CU_ASSERT_PTR_NOT_NULL(strstr(zk_test_buffer_text(&complaints), "'Client'"));
    CU_ASSERT_PTR_NULL(strstr(zk_test_buffer_text(&complaints), "secret"));
}

static void a_login_that_is_asked_for_is_never_left_out(void)
{
    const char *path = zk_test_path("jaas.conf");

    set_property("java.security.auth.login.config", path);
    zk_test_write_text(path, "Client { com.example.Module required; };\n");
    CU_ASSERT_FALSE(prepare());
    zk_test_write_text(path, "Server { com.example.Module required; };\n");
    set_property("zookeeper.sasl.clientconfig", "Mine");
    CU_ASSERT_FALSE(prepare());
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, "'Mine'"));
}

static void an_unknown_option_for_a_protection_is_refused(void)
{
    const char *const words[] = {"zkcli", "-Dzookeeper.client.secure=true", "ls", "/"};

    CU_ASSERT_FALSE(zk_cli_parse_options(&options, 4, words, &complaints, zk_test_pool(), &note));
    CU_ASSERT_PTR_NOT_NULL(strstr(note.text, "CLIENT_JVMFLAGS"));
}

static const zk_test_t tests[] = {
    {"a login that is asked for is never left out", a_login_that_is_asked_for_is_never_left_out},
    {"an unknown option for a protection is refused",
     an_unknown_option_for_a_protection_is_refused},
    {"without options connections are plain", without_options_connections_are_plain},
    {"TLS is never left out when it is asked for", tls_is_never_left_out_when_it_is_asked_for},
    {"a user needs a password", a_user_needs_a_password},
    {"a section of the JAAS file logs in", a_section_of_the_jaas_file_logs_in},
    {"without a usable section there is a note and no login",
     without_a_usable_section_there_is_a_note_and_no_login},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_security, "zkcli/security", tests, setup, teardown);
