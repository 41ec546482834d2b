/* shadow_report.c -- says in one line whether this server could take over, and what to know of the data.
 *
 * The first words decide: "can take over", "cannot take over" or "undecided". */
#include "zkserver/shadow/shadow.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

/* "1 znode", "2 znodes" */
#define COUNTED(count, word) (int64_t)(count), (count) == 1 ? word : word "s"

static int undecided(FILE *out, const zk_shadow_result_t *result)
{
    const zk_comparison_t *seen = result->comparison;

    if (seen->is_ambiguous)
        fprintf(out,
                "undecided: the digest of leader %" PRId64 " differed at 0x%" PRIx64 ", possibly because ZooKeeper "
                "miscounts a create with the container flag; if so, its own log reports a digest mismatch\n",
                seen->leader, (uint64_t)(seen->began_different ? seen->first_zxid : seen->wrong.zxid));
    else if (result->failure != NULL)
        fprintf(out, "undecided: %s\n", result->failure);
    else if (seen->unverified_zxid != 0)
        fprintf(out,
                "undecided: leader %" PRId64 " sent wrong digests after a create with the container flag, so nothing "
                "could be compared from 0x%" PRIx64 " on; run it again\n",
                seen->leader, (uint64_t)seen->unverified_zxid);
    else if (seen->undigested == 0)
        fprintf(out,
                "undecided: no change came from leader %" PRId64 " in %" PRId64
                " s, so its %" PRId64 " %s could not be compared; run it while clients connect or "
                "write, unless the leader is older than 3.6 and so has no digests to compare\n",
                seen->leader, result->compared_ms / 1000, COUNTED(seen->znodes, "znode"));
    else
        fprintf(
            out,
            "undecided: leader %" PRId64 " sends no digests (it is older than 3.6, or has digest.enabled=false), so "
            "nothing could be compared; %" PRId64 " %s received, %" PRId64 " %s applied\n",
            seen->leader, COUNTED(seen->znodes, "znode"), COUNTED(seen->applied, "transaction"));
    return ZK_SHADOW_UNDECIDED;
}

static int differs(FILE *out, const zk_comparison_t *seen)
{
    if (seen->wrong.zxid != 0)
        fprintf(out,
                "cannot take over: %s %s (0x%" PRIx64 ") has another effect here than at leader "
                "%" PRId64 ", after %" PRId64 " %s with the same\n",
                seen->wrong.operation, seen->wrong.path, (uint64_t)seen->wrong.zxid, seen->leader,
                COUNTED(seen->equal, "transaction"));
    else
        fprintf(out,
                "cannot take over: the data from leader %" PRId64
                " has another digest here, already "
                "at 0x%" PRIx64 "; %" PRId64 " %s had the same effect on both\n",
                seen->leader, (uint64_t)seen->first_zxid, COUNTED(seen->equal, "transaction"));
    return ZK_SHADOW_CANNOT;
}

int zk_shadow_report(FILE *out, const zk_shadow_result_t *result)
{
    const zk_comparison_t *seen = result->comparison;

    if (seen->wrong.zxid != 0 || seen->began_different)
        return seen->is_ambiguous ? undecided(out, result) : differs(out, seen);
    if (result->failure != NULL || !seen->has_compared || seen->unverified_zxid != 0)
        return undecided(out, result);
    fprintf(out,
            "can take over: %" PRId64 " %s and %" PRId64 " %s from leader %" PRId64 ", %" PRId64
            " %s applied at most %" PRId64 " ms late, all digests equal",
            COUNTED(seen->znodes, "znode"), COUNTED(seen->sessions, "session"), seen->leader,
            COUNTED(seen->applied, "transaction"), seen->lag_ms);
    if (seen->undigested > 0)
        fprintf(out, " (%" PRId64 " came without one)", seen->undigested);
    putc('\n', out);
    return ZK_SHADOW_CAN;
}

/* ---- what to know of the data ---- */

/* Can clients of the server with configuration MEMBER be identified by SCHEME? */
static bool has_scheme(const zk_config_t *member, const char *scheme)
{
    if (strcmp(scheme, "sasl") == 0)
        return member->sasl_acceptor != NULL;
    if (strcmp(scheme, "x509") == 0)
        return member->client_tls != NULL || member->x509_provider;
    if (strcmp(scheme, "digest") == 0)
        return member->digest_auth_enabled;
    return strcmp(scheme, "world") == 0 || strcmp(scheme, "ip") == 0;
}

static void advise_on_schemes(FILE *err, const zk_comparison_t *comparison,
                              const zk_config_t *member)
{
    char *state = NULL;
    char *scheme;

    for (scheme = apr_strtok(apr_pstrdup(member->pool, comparison->schemes), " ", &state);
         scheme != NULL; scheme = apr_strtok(NULL, " ", &state))
        if (!has_scheme(member, scheme))
            fprintf(err,
                    "note: ACLs name clients by scheme '%s', which this configuration does not "
                    "accept: they would have no access through this server\n",
                    scheme);
}

void zk_shadow_advise(FILE *err, const zk_comparison_t *comparison, const zk_config_t *member)
{
    advise_on_schemes(err, comparison, member);
    if (comparison->longest_bytes > member->frame_bytes_max)
        fprintf(err,
                "note: %s has %" PRId64 " bytes, and clients can write at most %" PRId32
                " through this server: give it the -Djute.maxbuffer of the others, in "
                "SERVER_JVMFLAGS\n",
                comparison->longest_path, comparison->longest_bytes, member->frame_bytes_max);
    if (comparison->ttls > 0 &&
        (!member->extended_types_enabled ||
         zk_config_property(member, "zookeeper.extendedTypesEnabled") == NULL))
        fprintf(err,
                "note: %" PRId64
                " %s a time to live: with extendedTypesEnabled=true in the zoo.cfg "
                "of every server, Java's do not delete them when they start\n",
                comparison->ttls, comparison->ttls == 1 ? "znode has" : "znodes have");
}
