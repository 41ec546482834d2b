/* proof.c -- keeps what a handshake has proved, and compares host names with a certificate. */
#include "transport/proof.h"

#include <string.h>
#include <apr_atomic.h>
#include <apr_pools.h>
#include <apr_strings.h>

#include "base/host.h"
#include "base/status.h"

struct zk_proof {
    zk_proof_facts_t facts;
    apr_pool_t *pool;
    apr_uint32_t references;
};

static const char *const *copy_list(const char *const *list, apr_pool_t *pool)
{
    size_t count = 0;
    const char **copy;

    while (list != NULL && list[count] != NULL)
        count++;
    copy = apr_pcalloc(pool, (count + 1) * sizeof(*copy));
    for (size_t i = 0; i < count; i++)
        copy[i] = apr_pstrdup(pool, list[i]);
    return copy;
}

zk_proof_t *zk_proof_create(const zk_proof_facts_t *facts)
{
    apr_pool_t *pool;
    zk_proof_t *proof;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, NULL, NULL) == APR_SUCCESS);
    proof = apr_pcalloc(pool, sizeof(*proof));
    proof->pool = pool;
    proof->references = 1;
    proof->facts.protocol = apr_pstrdup(pool, facts->protocol);
    proof->facts.cipher = apr_pstrdup(pool, facts->cipher);
    proof->facts.subject = apr_pstrdup(pool, facts->subject);
    proof->facts.common_name = apr_pstrdup(pool, facts->common_name);
    proof->facts.dns_names = copy_list(facts->dns_names, pool);
    proof->facts.addresses = copy_list(facts->addresses, pool);
    proof->facts.usage = facts->usage;
    return proof;
}

zk_proof_t *zk_proof_hold(zk_proof_t *proof)
{
    apr_atomic_inc32(&proof->references);
    return proof;
}

void zk_proof_release(zk_proof_t *proof)
{
    if (proof != NULL && apr_atomic_dec32(&proof->references) == 0)
        apr_pool_destroy(proof->pool);
}

const zk_proof_facts_t *zk_proof_facts(const zk_proof_t *proof)
{
    return &proof->facts;
}

/* ---- host names ---- */

/* Letters of host names are those of ASCII. */
static char lower(char letter)
{
    return letter >= 'A' && letter <= 'Z' ? (char)(letter + 'a' - 'A') : letter;
}

static bool same_text(const char *left, const char *right, size_t length)
{
    while (length > 0 && lower(left[length - 1]) == lower(right[length - 1]))
        length--;
    return length == 0;
}

/* "a.example.org" and "*.example.org" hold for a.example.org; a wildcard stands for one label, and not
 * for the only one before a top-level domain. */
static bool name_holds(const char *pattern, const char *host, size_t host_length)
{
    size_t length = strlen(pattern);
    const char *dot;

    if (length > 0 && pattern[length - 1] == '.')
        length--;
    if (length > 2 && pattern[0] == '*' && pattern[1] == '.') {
        dot = memchr(host, '.', host_length);
        if (dot == NULL || dot == host || memchr(pattern + 2, '.', length - 2) == NULL)
            return false;
        host_length -= (size_t)(dot - host);
        host = dot;
        pattern++;
        length--;
    }
    return length == host_length && same_text(pattern, host, length);
}

/* An IPv6 address has many spellings, so that it is compared in full. */
static bool list_has_address(const char *const *list, const char *address)
{
    bool is_found = false;
    apr_pool_t *pool;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, NULL, NULL) == APR_SUCCESS);
    address = zk_host_in_full(address, pool);
    for (; *list != NULL && !is_found; list++)
        is_found = strcmp(zk_host_in_full(*list, pool), address) == 0;
    apr_pool_destroy(pool);
    return is_found;
}

bool zk_proof_is_for(const zk_proof_t *proof, const char *host)
{
    const zk_proof_facts_t *facts = &proof->facts;
    size_t length = strlen(host);
    const char *const *name;

    if (facts->subject == NULL || length == 0)
        return false;
    if (zk_host_is_numeric(host))
        return list_has_address(facts->addresses, host);
    if (host[length - 1] == '.')
        length--;
    if (facts->dns_names[0] == NULL && facts->addresses[0] == NULL)
        return facts->common_name != NULL && name_holds(facts->common_name, host, length);
    for (name = facts->dns_names; *name != NULL; name++)
        if (name_holds(*name, host, length))
            return true;
    return false;
}
