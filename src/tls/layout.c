/* layout.c -- records how a store is encoded, which matters to Java but not to Paddock. */
#include "tls/layout.h"

void zk_tls_layout_add_role(zk_tls_layout_t *layout, int role)
{
    if (layout != NULL)
        APR_ARRAY_PUSH(layout->roles, int) = role;
}

/* Returns the NID that was recorded. */
static int add_nid(zk_tls_layout_t *layout, const X509_ALGOR *algorithm)
{
    int nid = algorithm != NULL ? OBJ_obj2nid(algorithm->algorithm) : NID_undef;

    APR_ARRAY_PUSH(layout->algorithms, int) = nid;
    return nid;
}

void zk_tls_layout_add_algorithm(zk_tls_layout_t *layout, const X509_ALGOR *algorithm)
{
    PBKDF2PARAM *derivation = NULL;
    PBE2PARAM *scheme;

    if (layout == NULL || add_nid(layout, algorithm) != NID_pbes2)
        return;
    scheme = ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBE2PARAM), algorithm->parameter);
    if (scheme != NULL) {
        add_nid(layout, scheme->encryption);
        if (add_nid(layout, scheme->keyfunc) == NID_id_pbkdf2)
            derivation = ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBKDF2PARAM), scheme->keyfunc->parameter);
    }
    add_nid(layout, derivation != NULL ? derivation->prf : NULL);
    PBKDF2PARAM_free(derivation);
    PBE2PARAM_free(scheme);
}
