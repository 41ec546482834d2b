/* plat_trust.h -- leaves out the authorities of a store that Windows does not trust for TLS. */
#ifndef ZK_WIN_PLAT_TRUST_H
#define ZK_WIN_PLAT_TRUST_H

#include "plat_win.h"

#include <wincrypt.h>

#include "base/plat.h"

/* Call FN(BATON) for each certificate of STORE that is not in the store Disallowed, and whose purposes are not limited
 * to others than TLS.  Closes STORE, which may be NULL. */
void plat_win_each_trusted(HCERTSTORE store, plat_trusted_fn_t *fn, void *baton);

#endif
