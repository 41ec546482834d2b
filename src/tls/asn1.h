/* asn1.h -- gives OpenSSL 3.0 to 4.0 the function for the length of a string that 4.1 does not deprecate. */
#ifndef ZK_TLS_ASN1_H
#define ZK_TLS_ASN1_H

#include <openssl/asn1.h>

#if !OPENSSL_VERSION_PREREQ(4, 1)
#define ASN1_STRING_get_length(string) ((size_t)ASN1_STRING_length(string))
#endif

#endif
