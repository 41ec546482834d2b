/* writers.c -- asks all members who has made some changes, and takes the latest note for each. */
#include "survey/writers.h"

int32_t zk_survey_writers(const zk_survey_asker_t *asker, zk_change_id_t *changes, int32_t count, zk_writer_t *writers,
                          zk_survey_t *survey)
{
    const zk_writers_question_t question = {{count, changes}};
    int32_t code = zk_survey_ask(asker, ZK_SURVEY_WRITERS, &zk_record_writers_question, &question,
                                 &zk_record_writers_answer, survey);

    for (int32_t i = 0; i < count; i++)
        writers[i] = (zk_writer_t){changes[i].session_id, 0, ZK_STR_NULL, ZK_STR_NULL};
    for (int32_t member = 0; member < survey->count; member++) {
        const zk_writers_answer_t *answer = survey->members[member].answer;

        for (int32_t i = 0; answer != NULL && i < answer->rows.count && i < count; i++) {
            const zk_writer_row_t *row = &answer->rows.items[i];

            zk_writer_merge(&writers[i], &(zk_writer_t){changes[i].session_id, row->zxid, row->address, row->identity});
        }
    }
    return code;
}
