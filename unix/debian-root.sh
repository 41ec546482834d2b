#!/bin/bash
# Create a minimal Debian in a directory, or run a command in it.  Needs root.
#
#   unix/debian-root.sh create DIR RELEASE [PACKAGE,...]    RELEASE is a code name, such as trixie
#   unix/debian-root.sh run DIR COMMAND...
#
# The mirror is ZK_DEBIAN_MIRROR, or the one that apt uses on this machine.  Both subcommands have private mount and PID
# namespaces, so no mount or daemon outlives them.  They share the caller's network, and are not a security boundary.
set -euo pipefail
umask 022

fail() { echo "$0: $1" >&2 && exit 2; }

create() { # RELEASE [PACKAGE,...]
    local mirror=${ZK_DEBIAN_MIRROR:-}
    command -v debootstrap >/dev/null || fail "install the package debootstrap"
    # shellcheck disable=SC2016 # apt expands the field
    [ -n "$mirror" ] || mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p) || true
    [ -n "$mirror" ] || fail "apt knows no Debian mirror: run apt-get update, or set ZK_DEBIAN_MIRROR"
    mkdir "$root"
    debootstrap --force-check-gpg --variant=minbase ${2:+"--include=$2"} "$1" "$root" "$mirror"
    rm -f "$root"/var/cache/apt/archives/*.deb
    printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d" # packages must not start services
    chmod +x "$root/usr/sbin/policy-rc.d"
}

mount_devices() {
    local node
    mount -t tmpfs -o mode=755 tmpfs dev
    for node in null zero full random urandom tty; do
        touch dev/$node
        mount --bind /dev/$node dev/$node
    done
    mkdir -m 1777 dev/pts dev/shm
    mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
    ln -s pts/ptmx /proc/self/fd dev
    ln -s fd/0 dev/stdin
    ln -s fd/1 dev/stdout
    ln -s fd/2 dev/stderr
}

# Uses pivot_root, because user namespaces and container engines do not work in a chroot.
run() { # COMMAND...
    [[ -f $root/etc/debian_version && ! $root -ef / ]] || fail "$root is not a separate Debian root"
    mount --rbind "$root" "$root"
    cd "$root"
    cp --remove-destination /etc/hosts /etc/resolv.conf etc
    echo "127.0.1.1 $HOSTNAME" >>etc/hosts
    mount -t proc proc proc
    mount --bind -o ro proc/sys proc/sys # packages such as procps would apply their settings to this machine's kernel
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 -o ro cgroup2 sys/fs/cgroup
    mount -t tmpfs -o mode=755 tmpfs run
    mount_devices
    pivot_root . mnt
    hash -r
    umount -l /mnt
    # Without exec, this shell remains process 1 and reaps orphans.
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 "$@"
}

[[ $# -ge 3 && $1 == @(create|run) ]] || fail "usage: create DIR RELEASE [PACKAGE,...], or run DIR COMMAND..."
root=$(realpath "$2")
exec setpriv --pdeathsig KILL unshare --mount-proc --pid --ipc --uts --cgroup --kill-child \
    bash -euo pipefail -c "$(declare -p root && declare -f)"'; "$@"; exit' "$0" "$1" "${@:3}"
