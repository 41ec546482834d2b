/* writers.h -- asks all members who has made some changes. */
#ifndef ZK_SURVEY_WRITERS_H
#define ZK_SURVEY_WRITERS_H

#include "audit/writers.h"
#include "survey/survey.h"

/* Store in WRITERS who has made each of the COUNT CHANGES, of which there are up to ZK_SURVEY_CHANGES_MAX.  Returns as
 * zk_survey_ask; after a failure none is known. */
int32_t zk_survey_writers(const zk_survey_asker_t *asker, zk_change_id_t *changes, int32_t count, zk_writer_t *writers,
                          zk_survey_t *survey);

#endif
