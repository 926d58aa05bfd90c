# Two clusters, a and b, for checks of clusters that share a store; source it once harness.sh and the arguments are read. There are
# then $A and $B, their masters, and `a` and `b`, which run a command there. $MASTERS is how many each has, by default 1.
masters() { # base port
  local i all=
  for ((i = 0; i < ${MASTERS:-1}; i++)); do all+=,127.0.0.1:$(($1 + 1 + 3 * i)); done
  echo "${all#,}"
}
A=$(masters "$PORT") B=$(masters $((PORT + 20)))
a() { cadastre --masters "$A" "$@"; }
b() { cadastre --masters "$B" "$@"; }
stop_neighbours() {
  cadastre local stop --dir "$WORK/a" >/dev/null 2>&1 || true
  cadastre local stop --dir "$WORK/b" >/dev/null 2>&1 || true
}
trap 'stop_neighbours; clean' EXIT

A_OPTIONS=() # of the first cluster
# shellcheck disable=SC2120
start_both() { # options of the second cluster...
  say "Starting two clusters"
  cadastre local start --masters "${MASTERS:-1}" --dir "$WORK/a" --base-port "$PORT" "${A_OPTIONS[@]}" >/dev/null
  cadastre local start --masters "${MASTERS:-1}" --dir "$WORK/b" --base-port $((PORT + 20)) "$@" >/dev/null
}
# Once both have mounted what they share.
join_both() {
  a cross-cluster join --as a >/dev/null
  b cross-cluster join --as b "${A%%,*}" >/dev/null
  eventually is_connected a
  eventually is_connected b
}
is_connected() { "$1" cross-cluster list | grep CONNECTED >/dev/null; }

# With this option, b sends its stores only the requests that reads need.
ONLY_ON_ACCESS=-Dcadastre.master.metadata.sync.invalidated.rate=0
# Lookups and listings so far, of all stores, by the first master of b.
asked() {
  metrics_at $((PORT + 22)) | awk '/^cadastre_ufs_micros_count{.*op="(status|list)"/ { sum += $2 } END { print sum + 0 }'
}
resets() { { a cross-cluster status --json; b cross-cluster status --json; } | grep -o '"resets":[0-9]*' | awk -F: '{ sum += $2 } END { print sum + 0 }'; }

# Runs the driver Neighbours; `of` and `shown` read what it has printed.
neighbours() { # where to keep what it prints, arguments...
  local out=$1
  shift
  driver Neighbours "$@" >"$WORK/$out" 2>&1
}
of() { sed -n "s/^$2 //p" "$WORK/$1"; }
shown() { sed 's/^/  /' "$WORK/$1"; }
agree() { # what
  local ended=0
  neighbours compared compare "$STORE" "$A" /a "$B" /b || ended=$?
  shown compared
  check "$1: both list what the store has" [ "$ended" -eq 0 ]
}
