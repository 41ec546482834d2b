/* fuzz_pod.c -- parses the HTTP responses that a pod receives from Kubernetes and from other pods. */
#include "fuzz.h"

#include <string.h>

#include "zkserver/pod/pod.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *response = memcpy(zk_calloc(1, size + 1), data, size);
    int status;
    const char *body = zk_pod_parse_response(response, &status);

    if (body != NULL) {
        zk_note_t note = {""};
        int32_t replicas;
        bool is_valid = zk_pod_parse_scale(body, &replicas, &note);

        ZK_ASSERT(body <= response + size);
        ZK_ASSERT(is_valid ? replicas >= 0 : note.text[0] != '\0');
    }
    zk_free(response);
    return 0;
}
