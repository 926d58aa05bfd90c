# Network namespaces as hosts on one bridge, for a check; source it after harness.sh. The check itself has the address 10.77.0.1.

# Runs the check again in namespaces of its own, and exits with its result. Returns only within those namespaces.
isolate() { # a command that prepares the check while it has a network, the check's arguments...
  [ -z "${CHECK_ISOLATED:-}" ] || return 0
  # When the first process of a PID namespace ends, so do the masters.
  local isolated=(unshare --net --pid --mount-proc --kill-child)
  [ "$(id -u)" = 0 ] || isolated+=(--map-root-user)
  "${isolated[@]}" ip link add name hub type bridge 2>/dev/null || skip "needs iproute2, and root or user namespaces"
  "$1"
  # This shell stays the first process, and reaps the killed masters.
  CHECK_ISOLATED=yes "${isolated[@]}" bash -c '"$0" "$@"; exit' "$0" "${@:2}"
  exit
}

add_bridge() {
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add name hub type bridge
  ip address add 10.77.0.1/24 dev hub
  ip link set hub up
}

# The host's port on the bridge is to-NAME.
add_host() { # name, address
  ip netns add "$1"
  ip link add name "to-$1" master hub up type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}
