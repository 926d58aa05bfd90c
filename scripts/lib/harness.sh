# Shared by the checks and measurements that are shell scripts; source it. It provides $NAME; $WORK, an empty directory that is removed
# at the end together with the cluster in it; $PORT, the first of 100 reserved ports; and `check` and `verdict`.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
reserve_ports
NAME=${0##*/} bad=0
WORK=$(mktemp -d "${TMPDIR:-/tmp}/cadastre-$NAME.XXXXXX")
export CADASTRE_LOGS_DIR=$WORK/logs
export CADASTRE_CLI_OPTS="-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto -Duser.home=$WORK"

# Timeouts only detect a hang, so they are far longer than anything takes on a busy host. That of a call stays below the five minutes
# after which masters refuse its operation id.
HANG_SECONDS=900 CALL_TIMEOUT=4m POLL_SECONDS=0.2

cadastre() {
  case " $* " in *" --timeout "*) ;; *) set -- --timeout "$CALL_TIMEOUT" "$@" ;; esac
  "${RUN_AS[@]}" "$ROOT/scripts/cadastre" "$@"
}
RUN_AS=()

# Repeats a command until it succeeds. Fails if it has not after $HANG_SECONDS.
eventually() {
  local end=$((SECONDS + HANG_SECONDS))
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || { echo "Gave up after $HANG_SECONDS s: $*" >&2; return 1; }
    sleep "$POLL_SECONDS"
  done
}

skip() { echo "SKIPPED $NAME: $*"; exit 77; } # reason

# Runs a class of io.cadastre.checks.driver against the installation's libraries. Needs `build_checks`.
driver() { # class, arguments...
  java -Xmx256m -XX:+UseSerialGC "${CHECK_JVM[@]}" "${DRIVER_OPTIONS[@]}" -cp "$CHECKS_JAR:$INSTALLATION/lib/*" "io.cadastre.checks.driver.$1" "${@:2}"
}
DRIVER_OPTIONS=()

clean() {
  [ ! -d "$WORK/cluster" ] || cadastre local stop --dir "$WORK/cluster" >/dev/null 2>&1 || true
  chmod -R u+rwX "$WORK" 2>/dev/null || true
  rm -rf "$WORK"
}
trap clean EXIT

# usage line, then the arguments; sets $SMALL, and $PORT by --base-port and $SEED by --seed if the script has set a default for it
arguments() {
  local usage=$1
  shift
  SMALL=
  while [ $# -gt 0 ]; do
    case $1 in
      --small) SMALL=yes ;;
      --base-port) PORT=${2:?"$usage"}; shift ;;
      --seed) [ -n "${SEED:-}" ] || die "$usage"; SEED=${2:?"$usage"}; shift ;;
      *) die "$usage" ;;
    esac
    shift
  done
}

# The arguments of a check that runs seeds on stores. Sets $SEEDS, $FIRST_SEED, and $STORE, which is empty for all stores.
read_seed_arguments() { # seeds by default, seeds with --small, arguments...
  local default=$1 small=$2 number usage="usage: ${0##*/} [--small] [--store NAME] [--seeds N] [--first-seed S] [--seed S]"
  shift 2
  SEEDS='' FIRST_SEED=1 STORE=''
  while [ $# -gt 0 ]; do
    case $1 in
      --small) default=$small ;;
      --store) STORE=${2:?"$usage"}; shift ;;
      --seeds) SEEDS=${2:?"$usage"}; shift ;;
      --first-seed) FIRST_SEED=${2:?"$usage"}; shift ;;
      --seed) FIRST_SEED=${2:?"$usage"} SEEDS=1; shift ;;
      *) die "$usage" ;;
    esac
    shift
  done
  SEEDS=${SEEDS:-$default}
  for number in "$SEEDS" "$FIRST_SEED"; do
    [[ $number =~ ^[1-9][0-9]{0,8}$ ]] || die "'$number' is not a number from 1 to 999999999; $usage"
  done
}

start_cluster() { # options of `local start`...
  cadastre local start --masters 3 --dir "$WORK/cluster" --base-port "$PORT" "$@"
  export CADASTRE_MASTERS=127.0.0.1:$((PORT + 1)),127.0.0.1:$((PORT + 4)),127.0.0.1:$((PORT + 7))
}

# Waits for a leader and prints its process id. It reads the metrics, because `local status` waits only 3 s for an answer.
leader_pid() { eventually print_leader "$WORK/${1:-cluster}"; } # name of the cluster's directory
print_leader() {
  local member
  for member in $(sed -n 's/^cadastre.cluster.members *=//p' "$1/m1/cadastre.properties" | tr , ' '); do
    if metrics_at "${member##*:}" 2>/dev/null | grep '^cadastre_raft_leader 1' >/dev/null; then
      cat "$1/${member%%=*}/master.pid"
      return
    fi
  done
  return 1
}

# Kills the leader with -9, sets $KILLED to its process id, and waits until it is gone.
kill_leader() { # name of the cluster's directory
  KILLED=$(leader_pid "$@")
  kill -9 "$KILLED"
  eventually is_gone "$KILLED"
}
is_gone() { ! grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$1"/task/*/status; } # pid

# Megabytes that live in a master's heap.
live() { # pid
  jcmd "$1" GC.run >/dev/null
  jcmd "$1" GC.heap_info | sed -n 's/.*used \([0-9]*\)K.*/\1/p' | head -n 2 | awk '{kilobytes += $1} END {print int(kilobytes / 1024)}'
}

# The /metrics page of a master.
metrics_at() { { exec 3<>"/dev/tcp/127.0.0.1/$1" && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3; } | cat; } # HTTP port

# Sum of a metric over the masters that run; that none of them has it is an error.
metric() { # name as in /metrics
  local http value sum=0 found=0
  for http in $((PORT + 2)) $((PORT + 5)) $((PORT + 8)); do
    value=$(metrics_at "$http" 2>/dev/null | sed -n "s/^$1 \([0-9]*\).*/\1/p" || true)
    [ -z "$value" ] || found=$((found + 1))
    sum=$((sum + ${value:-0}))
  done
  [ "$found" -gt 0 ] || die "No master reports $1"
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

# A claim that must hold on every host.
check() { # what, command...
  local what=$1
  shift
  if "$@"; then echo "  ok    $what"; else echo "  WRONG $what"; bad=$((bad + 1)); fi
}

# After `build_checks` Maven must leave the classes alone: other checks may be running them. Its incremental mode would delete and
# recompile a module's tests, because their class path has directories where the build had jars.
ONLY_TESTS=(-Dmaven.main.skip -Dmaven.compiler.useIncrementalCompilation=false -Dspotless.check.skip)

# Runs test classes with Maven; fails if one of them fails or does not run. Maven's output is in $WORK/out.
# Lines that a test prints with the prefix PROGRESS appear immediately.
run_tests() { # modules, classes or patterns separated by commas, options of Maven...
  local modules=$1 tests=$2 class code=0
  shift 2
  build_checks
  maven -B -pl "$modules" -am test "-Dtest=$tests" -Dsurefire.failIfNoSpecifiedTests=false "${ONLY_TESTS[@]}" \
    "-Dsurefire.reportNameSuffix=$REPORT_SUFFIX" "$@" 2>&1 | tee "$WORK/out" | sed -un 's/^PROGRESS /  /p' || code=$?
  find "$ROOT" -path "*/target/surefire-reports/*-$REPORT_SUFFIX.*" -exec mv -f {} "$WORK" \;
  if [ "$code" -ne 0 ]; then
    # The lines of a message after its first have no prefix.
    awk '/^\[(INFO|WARNING)\]/ { shown = 0 } /ERROR|FAIL/ { shown = 1 } /Failed to execute goal.*test failures/ { exit }
      shown && !/^\tat (org\.junit|java\.base)/ && ++lines <= 200' "$WORK/out"
    return 1
  fi
  while read -r -d , class; do
    compgen -G "$WORK/TEST-*.${class%%#*}-$REPORT_SUFFIX.xml" >/dev/null || { echo "No test class ${class%%#*} ran in $modules"; return 1; }
  done <<<"$tests,"
}
REPORT_SUFFIX=check$$

# What `run_tests` has left: the reports of its tests, their times, and the figures that they printed.
reports() { find "$WORK" -maxdepth 1 -name 'TEST-*.xml' -exec sed "s/($REPORT_SUFFIX)//g" {} +; }
times() { reports | sed -n 's/.*<testcase name="\([^"]*\)".*time="\([^"]*\)".*/  \1: \2 s/p'; }
figures() { sed -n 's/^FIGURE //p' "$WORK/out"; }

# A bucket behind s3proxy and an HDFS, or one of them, each with a small tree, in a process of their own until `end_stores`.
start_stores() { # s3, hdfs; by default both
  build_checks
  mkfifo "$WORK/stores.in"
  mkdir "$WORK/stores"
  java -Xmx512m -cp "$ROOT/tests/stores/target/test-classes:$(cat "$ROOT/tests/stores/target/test-class-path")" io.cadastre.stores.StoresMain \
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
