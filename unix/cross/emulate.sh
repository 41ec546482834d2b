#!/bin/sh
# emulate.sh COMMAND... -- runs COMMAND where programs for s390x start by qemu, also those that it starts itself.
#
# The rule is registered in a user namespace of its own, so the machine stays as it is.  That needs Linux 6.7.
set -eu

# The head of a big-endian 64-bit ELF program for processor 22, and the bits of it that count.
magic='\x7fELF\x02\x02\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\x16'
mask='\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff'
qemu=$(command -v qemu-s390x) || { echo "$0: qemu-s390x is missing; unix/setup-debian.sh long installs it" >&2 && exit 1; }

# shellcheck disable=SC2016 # the inner shell expands it
exec unshare --map-root-user --mount sh -ec '
    mount -t binfmt_misc none /proc/sys/fs/binfmt_misc || { echo "emulate.sh needs Linux 6.7" >&2 && exit 1; }
    printf %s "$0" >/proc/sys/fs/binfmt_misc/register
    exec "$@"' ":s390x:M::$magic:$mask:$qemu:" "$@"
