#!/bin/bash
# Run the README's commands as a new user would: on a minimal Debian, with sudo, in a clone whose path has a space.
#
#   unix/test.sh fresh RELEASE [STAGE...]    RELEASE is a code name, such as trixie; by default all stages run
#
#   root         creates the user and a system with sudo, git and CA certificates; replaces an earlier system and its builds
#   quickstart   runs unix/quickstart.sh, and creates a znode
#   test         runs unix/test.sh
#   deb          builds and installs the Debian packages, starts the server without systemd, creates a znode, and purges the packages
#
# Needs root.  Tests the commit HEAD, and keeps the builds for the next commit.  See docs/developing/fresh-system.md.
# shellcheck disable=SC2317,SC2016 # stages are called by their names; the user's shell expands its own commands
set -euo pipefail
umask 022

here=$(cd "$(dirname "$0")/.." && pwd)
user=newcomer
clone="/home/$user/My Projects/paddock"

fail() { echo "$0: $1" >&2 && exit 2; }

as_root() { "$here/unix/debian-root.sh" run "$root" "$@"; }

# Runs SCRIPT in the clone, in a login shell.  WRAPPER runs outside the root.
as_user() { # SCRIPT [WRAPPER...]
    "${@:2}" "$here/unix/debian-root.sh" run "$root" \
        runuser --login $user -c "set -exo pipefail; mkdir -p '$clone'; cd '$clone'; $1"
}

without_network() { setpriv --pdeathsig KILL unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"; }

# Only changed files get a new modification time, so the builds are incremental.
update_clone() {
    [ -f "$root/etc/sudoers.d/$user" ] || fail "there is no system in $root: run the stage root first"
    git -C "$here" bundle create --quiet "$root/opt/paddock.bundle" HEAD --tags
    as_user "git init --quiet --initial-branch=main
        git fetch --quiet --force --tags /opt/paddock.bundle HEAD
        git checkout --force --detach $commit"
}

stage_root() {
    rm -rf --one-file-system "$root"
    "$here/unix/debian-root.sh" create "$root" "$release" sudo,git,ca-certificates
    # Behind a TLS proxy, the new system needs the certificate authorities that were added to this machine.
    cp -RL /usr/local/share/ca-certificates "$root/usr/local/share"
    as_root update-ca-certificates
    as_root useradd --create-home --shell /bin/bash $user
    echo "$user ALL=(ALL) NOPASSWD: ALL" >"$root/etc/sudoers.d/$user"
}

# The quick start also succeeds if another server has the port, and this stage must not write to that server.
stage_quickstart() {
    [ -z "$(ss -Hltn 'sport = 2181')" ] || fail "port 2181 is in use on this machine"
    update_clone
    as_user 'unix/quickstart.sh
        build/bin/zkserver stop'
    as_user 'rm -rf ~/.local/state/paddock build/conf
        unix/quickstart.sh | tee ~/quickstart.out
        grep -q "^Paddock is serving" ~/quickstart.out
        export PATH=$PWD/build/bin:$PATH
        zkcli -q create /hello world
        test "$(zkcli -q get /hello)" = world
        zkserver stop' without_network
}

stage_test() {
    update_clone
    as_user unix/test.sh
}

# No systemd runs in the root, so the server is started directly, with the package's user and configuration.
stage_deb() {
    local apt='sudo DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends'
    update_clone
    as_user "unix/setup.sh
        $apt update
        $apt install dpkg-dev file
        installer/deb/build.sh
        $apt install --reinstall ./build-deb/paddock_*.deb ./build-deb/paddock-tools_*.deb"
    as_user 'cd /
        sudo rm -rf /var/lib/paddock/default
        sudo install -d -o paddock -g paddock /var/lib/paddock/default
        sudo -u paddock ZOO_LOG_FILE=/var/lib/paddock/default/zkserver.log zkserver start
        zkcli -q create /hello world
        test "$(zkcli -q get /hello)" = world
        sudo -u paddock zkserver stop' without_network
    as_user "$apt purge paddock paddock-tools"
}

[[ ${1:-} =~ ^[a-z]+$ ]] || fail "usage: unix/test.sh fresh RELEASE [STAGE...], with a Debian code name such as trixie"
release=$1
shift
[ $# -gt 0 ] || set -- root quickstart test deb
for stage in "$@"; do
    declare -F "stage_$stage" >/dev/null || fail "no stage '$stage'; the stages are root, quickstart, test and deb"
done
[ "$(id -u)" -eq 0 ] || fail "run this command as root"
command -v ss >/dev/null || fail "install the package iproute2"
commit=$(git -C "$here" rev-parse --short HEAD)
git -C "$here" diff --quiet HEAD || echo "$0: uncommitted changes are not tested" >&2

out=$(realpath -m "${ZK_FRESH_DIR:-$here/build-fresh}/$release")
root=$out/root
install -d -m 700 "$out" # the root has setuid programs, and files with the ids of this machine's users
exec 9>"$out/lock"
flock --nonblock 9 || fail "another run is using $out"

trap 'echo "FAILED $release $stage at $commit; see $out/$stage.log"' ERR
for stage in "$@"; do
    SECONDS=0
    "stage_$stage" </dev/null 2>&1 9>&- | tee "$out/$stage.log"
    echo "ok $release $stage at $commit: $SECONDS s; the root has $(du -sxm "$root" | cut -f 1) MB"
done
