# Shared by the proofs that are scripts of their own; source it. There are then $NAME, as the proof was called, $WORK, an empty folder
# that goes away at the end with the cluster in it, `check` with `verdict`, and $CADASTRE_MASTERS once `start_cluster` ran.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
NAME=${0##*/} bad=0
WORK=$(mktemp -d "${TMPDIR:-/tmp}/cadastre-$NAME.XXXXXX")
export CADASTRE_LOGS_DIR=$WORK/logs
export CADASTRE_CLI_OPTS="-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto -Duser.home=$WORK"

clean() {
  [ ! -d "$WORK/cluster" ] || cadastre local stop --dir "$WORK/cluster" >/dev/null 2>&1 || true
  chmod -R u+rwX "$WORK" 2>/dev/null || true
  rm -rf "$WORK"
}
trap clean EXIT

# usage line, then the arguments; sets $SMALL, and $PORT by --base-port and $SEED by --seed if the proof has such
arguments() {
  local usage=$1
  shift
  SMALL=
  while [ $# -gt 0 ]; do
    case $1 in
      --small) SMALL=yes ;;
      --base-port) [ -n "${PORT:-}" ] || die "$usage"; PORT=${2:?"$usage"}; shift ;;
      --seed) [ -n "${SEED:-}" ] || die "$usage"; SEED=${2:?"$usage"}; shift ;;
      *) die "$usage" ;;
    esac
    shift
  done
}

start_cluster() {
  cadastre local start --masters 3 --dir "$WORK/cluster" --base-port "$PORT"
  export CADASTRE_MASTERS=127.0.0.1:$((PORT + 1)),127.0.0.1:$((PORT + 4)),127.0.0.1:$((PORT + 7))
}

leader_pid() { cadastre --json local status --dir "$WORK/${1:-cluster}" | tr '{' '\n' | grep LEADER | field pid; }

# Megabytes that live in a master's heap.
live() { # pid
  jcmd "$1" GC.run >/dev/null
  jcmd "$1" GC.heap_info | sed -n 's/.*used \([0-9]*\)K.*/\1/p' | head -n 2 | awk '{kilobytes += $1} END {print int(kilobytes / 1024)}'
}

# Sum of a metric over the masters that run; that none of them has it is an error.
metric() { # name as in /metrics
  local http value sum=0 found=0
  for http in $((PORT + 2)) $((PORT + 5)) $((PORT + 8)); do
    value=$({ exec 3<>"/dev/tcp/127.0.0.1/$http" && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3; } 2>/dev/null | sed -n "s/^$1 \([0-9]*\).*/\1/p" || true)
    [ -z "$value" ] || found=$((found + 1))
    sum=$((sum + ${value:-0}))
  done
  [ "$found" -gt 0 ] || die "No master tells of $1"
  echo "$sum"
}

# The folders d0, d1, ... with as many empty files f1, f2, ... in each.
make_files() { # folder, directories, files in each
  local d
  for ((d = 0; d < $2; d++)); do
    mkdir -p "$1/d$d"
    (cd "$1/d$d" && eval "touch f{1..$3}")
  done
}

check() { # what, command...
  local what=$1
  shift
  if "$@"; then echo "  ok    $what"; else echo "  WRONG $what"; bad=$((bad + 1)); fi
}

# Runs tests, with the modules that theirs need. What Maven prints is in $WORK/out; of that, lines that match $SHOWN (by default
# none does) are shown as they come, and the first errors if it fails.
run_tests() { # modules, tests, options of Maven...
  local modules=$1 tests=$2
  shift 2
  check_tools
  touch "$WORK/begin"
  if (cd "$ROOT" && mvn -B -pl "$modules" -am test "-Dtest=$tests" -Dsurefire.failIfNoSpecifiedTests=false "$@") 2>&1 \
      | tee "$WORK/out" | { grep --line-buffered -E "${SHOWN:-.^}" || true; }; then
    return 0
  fi
  grep -E 'ERROR|FAIL' "$WORK/out" | head -n 20
  return 1
}

# What `run_tests` has left: the reports of its tests, their times, and the figures that they printed.
reports() { find "$ROOT" -path '*/target/surefire-reports/TEST-*.xml' -newer "$WORK/begin" -exec cat {} +; }
times() { reports | sed -n 's/.*<testcase name="\([^"]*\)".*time="\([^"]*\)".*/  \1: \2 s/p'; }
figures() { sed -n 's/^FIGURE //p' "$WORK/out"; }

# A bucket behind s3proxy and an HDFS, or one of them, each with a small tree, in a process of their own until `end_stores`.
start_stores() { # s3, hdfs; by default both
  if [ -n "$(find "$ROOT"/tests-stores/src "$ROOT"/ufs/*/src "$ROOT"/server/src -name '*.java' -newer "$ROOT/tests-stores/target/class-path" -print -quit 2>&1)" ]; then
    say "Building the stores for tests"
    (cd "$ROOT" && mvn -q -pl tests-stores -am process-test-classes && touch tests-stores/target/class-path)
  fi
  mkfifo "$WORK/stores.in"
  mkdir "$WORK/stores"
  java -Xmx512m -cp "$ROOT/tests-stores/target/test-classes:$(cat "$ROOT/tests-stores/target/class-path")" io.cadastre.stores.StoresMain \
    "$WORK/stores" "$@" <"$WORK/stores.in" >"$WORK/stores.out" 2>"$WORK/stores.err" &
  STORES=$!
  # It ends when nobody holds the other end of its input any more: when this script has ended. So start masters with `7>&-`.
  exec 7>"$WORK/stores.in"
  until grep -q '^ready$' "$WORK/stores.out"; do
    kill -0 "$STORES" 2>/dev/null || { tail -n 20 "$WORK/stores.err"; die "The stores did not start"; }
    sleep 0.2
  done
}
end_stores() {
  exec 7>&-
  wait "$STORES" || true
}
store_uri() { sed -n "s/^$1 uri //p" "$WORK/stores.out"; }
store_options() { sed -n "s/^$1 option /--option=/p" "$WORK/stores.out"; } # of `fs mount`, one a line

# The first value of a field in JSON lines.
field() { sed -n "s/.*\"$1\":\"\{0,1\}\([0-9A-Za-z_]*\).*/\1/p" | head -n 1; }

millis() { echo $((${EPOCHREALTIME/./} / 1000)); }

# Files per second of $FILES files in so many milliseconds.
rate() { echo $((FILES * 1000 / ($1 > 0 ? $1 : 1))); }

verdict() { # what else to say of a failure
  if [ "$bad" -eq 0 ]; then echo "PASS $NAME"; else echo "FAIL $NAME: $bad checks${1:+, $1}"; exit 1; fi
}
