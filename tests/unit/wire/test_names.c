/* test_names.c -- tests the names of result codes and operations that operators and clients see. */
#include "lib/zk_test.h"
#include "wire/code.h"
#include "wire/opcode.h"

static void result_codes_have_the_texts_of_upstreams_clients(void)
{
    CU_ASSERT_STRING_EQUAL(zk_code_text(ZK_CODE_OK), "Ok");
    CU_ASSERT_STRING_EQUAL(zk_code_text(-101), "NoNode");
    CU_ASSERT_STRING_EQUAL(zk_code_text(-111), "Directory not empty");
    CU_ASSERT_STRING_EQUAL(zk_code_text(-124),
                           "Session closed because client failed to authenticate");
}

static void an_unknown_result_code_has_no_text(void)
{
    CU_ASSERT_PTR_NULL(zk_code_text(1));
    CU_ASSERT_PTR_NULL(zk_code_text(-104));
}

static void operations_have_a_name_and_an_abbreviation(void)
{
    CU_ASSERT_STRING_EQUAL(zk_opcode_name(ZK_OP_CREATE), "create");
    CU_ASSERT_STRING_EQUAL(zk_opcode_name(ZK_OP_GET_ALL_CHILDREN_NUMBER), "getAllChildrenNumber");
    CU_ASSERT_STRING_EQUAL(zk_opcode_name(ZK_OP_CLOSE_SESSION), "closeSession");
    CU_ASSERT_STRING_EQUAL(zk_opcode(ZK_OP_GET_CHILDREN2)->abbreviation, "GETC");
    CU_ASSERT_STRING_EQUAL(zk_opcode(ZK_OP_CREATE_SESSION)->abbreviation, "SESS");
    CU_ASSERT_STRING_EQUAL(zk_opcode(ZK_OP_CREATE_TTL)->abbreviation, "CREA");
}

static void an_unknown_operation_has_no_name_and_the_abbreviation_na(void)
{
    CU_ASSERT_PTR_NULL(zk_opcode_name(10));
    CU_ASSERT_STRING_EQUAL(zk_opcode(10)->abbreviation, "NA");
    CU_ASSERT_STRING_EQUAL(zk_opcode(ZK_OP_AUTH)->abbreviation, "NA");
}

static void the_rows_of_the_table_are_consistent(void)
{
    for (int row = ZK_OPCODE_UNKNOWN_ROW + 1; row < ZK_OPCODE_ROWS; row++) {
        const zk_opcode_desc_t *desc = &zk_opcodes[row];
        bool is_listed = desc->in_multi || desc->in_keeper_multi;

        CU_ASSERT_PTR_EQUAL(zk_opcode(desc->number), desc);
        CU_ASSERT_EQUAL(zk_opcode(desc->family)->family, desc->family);
        CU_ASSERT_FALSE(desc->is_read && (desc->request != NULL || desc->txn != NULL));
        CU_ASSERT_TRUE(!is_listed || (desc->has_path && (desc->is_read || desc->request != NULL)));
        CU_ASSERT_TRUE(!desc->in_multi_txn || desc->txn != NULL);
        CU_ASSERT_FALSE(desc->is_keeper && (desc->in_multi || desc->txn != NULL));
    }
    CU_ASSERT_EQUAL(zk_opcode_row(INT32_MIN), ZK_OPCODE_UNKNOWN_ROW);
    CU_ASSERT_EQUAL(zk_opcode_row(ZK_OPCODE_MAX + 1), ZK_OPCODE_UNKNOWN_ROW);
}

static const zk_test_t code_tests[] = {
    {"result codes have the texts of upstream's clients",
     result_codes_have_the_texts_of_upstreams_clients},
    {"an unknown result code has no text", an_unknown_result_code_has_no_text},
    {NULL, NULL}};

static const zk_test_t opcode_tests[] = {
    {"the rows of the table are consistent", the_rows_of_the_table_are_consistent},
    {"operations have a name and an abbreviation", operations_have_a_name_and_an_abbreviation},
    {"an unknown operation has no name and the abbreviation NA",
     an_unknown_operation_has_no_name_and_the_abbreviation_na},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_code, "wire/code", code_tests, NULL, NULL);
ZK_TEST_SUITE(suite_opcode, "wire/opcode", opcode_tests, NULL, NULL);
