# Shared by the checks and measurements that load the bucket of scripts/lib/lake; source it. Unlike those of `local start`, its masters
# have the default settings.
source "$(dirname "${BASH_SOURCE[0]}")/harness.sh"
export AWS_EC2_METADATA_DISABLED=true
unset CADASTRE_CLI_OPTS
declare -A MASTER_PID=()
LAKE_PID='' FILES=''

clean_lake() {
  kill -9 "${MASTER_PID[@]}" "$LAKE_PID" 2>/dev/null || true
  if [ "${1:?}" = 0 ]; then clean; else echo "The masters' files and logs are in $WORK"; fi
}
trap 'clean_lake $?' EXIT

# Like `arguments`, and sets $FILES from --files or from the size.
lake_arguments() { # files, files with --small, arguments...
  local full=$1 small=$2 usage="usage: $NAME [--small] [--files N] [--base-port N]" others=()
  shift 2
  while [ $# -gt 0 ]; do
    if [ "$1" = --files ]; then
      [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "--files needs a positive number. $usage"
      FILES=$2
      shift
    else
      others+=("$1")
    fi
    shift
  done
  arguments "$usage" "${others[@]}"
  if [ -n "$SMALL" ]; then FILES=${FILES:-$small}; else FILES=${FILES:-$full}; fi
  build_if_needed
  build_bench
}

# Serves a bucket of $FILES files, in place of the previous one.
start_lake() { # options of `scripts/lib/lake serve`...
  [ -z "$LAKE_PID" ] || stop "$LAKE_PID"
  "$ROOT/scripts/lib/lake" serve --port $((PORT + 50)) --files "$FILES" "$@" >/dev/null &
  LAKE_PID=$!
  disown
  eventually runs_and "$LAKE_PID" lake_counter requests >/dev/null
}
lake_counter() { metrics_at $((PORT + 50)) | sed -n "s/^$1 //p"; } # requests or errors

# The mount caches, so that reads measure the masters and not the bucket.
mount_lake() { # path
  cadastre fs mount --sync-interval -1 "$1" s3://lake/ --option "s3.endpoint=http://127.0.0.1:$((PORT + 50))" --option s3.region=us-east-1 \
    --option s3.anonymous=true >/dev/null 2>"$WORK/mount.err" || die "$(<"$WORK/mount.err")"
}

# Whether a listing of the mount has exactly the bucket's paths and sizes, and `fs count` has the totals of that listing.
equals_lake() { # path, shape options of `scripts/lib/lake`...
  local listed counted
  listed=$("$ROOT/scripts/lib/lake" compare --masters "$CADASTRE_MASTERS" --files "$FILES" "$@") || return 1
  counted=$(cadastre fs count "$1" | awk '{print $1, $2, $3}')
  [ "$listed" = "$counted" ] || { echo "The listing has $listed, but fs count has $counted" >&2; return 1; }
}

# Runs a command, and ends the script if the process has exited.
runs_and() { # pid, command...
  ! is_gone "$1" || die "Process $1 has exited"
  "${@:2}" 2>/dev/null
}

stop() { # pid
  kill -9 "$1"
  eventually is_gone "$1"
}

# Formats and starts the masters m1, m2 and so on. Master N has its configuration, storage and logs in $WORK/mN.
start_masters() { local numbers; mapfile -t numbers < <(seq "$1"); start_cluster_of "${numbers[@]}"; } # number

# The command that starts masters, and further lines of their configuration.
MASTER_COMMAND=$ROOT/scripts/cadastre MASTER_SETTINGS=''

start_cluster_of() { # masters' numbers...
  local n members='' masters='' id
  for n in "$@"; do
    members+=,m$n=127.0.0.1:$((PORT + 3 * n - 3)):$((PORT + 3 * n - 2)):$((PORT + 3 * n - 1))
    masters+=,127.0.0.1:$((PORT + 3 * n - 2))
  done
  export CADASTRE_MASTERS=${masters#,}
  id=$(</proc/sys/kernel/random/uuid)
  for n in "$@"; do
    mkdir "$WORK/m$n"
    printf 'cadastre.%s\n' "cluster.members=${members#,}" "master.name=m$n" "master.storage.dir=$WORK/m$n/data" \
      >"$WORK/m$n/cadastre.properties"
    echo "$MASTER_SETTINGS" >>"$WORK/m$n/cadastre.properties"
    "$MASTER_COMMAND" journal format --yes --conf "$WORK/m$n/cadastre.properties" --cluster-id "$id" >/dev/null
    start_master "$n"
  done
  eventually print_leader_number "$@" >/dev/null
  cadastre quorum wait >"$WORK/wait.out" 2>&1 || die "$(<"$WORK/wait.out")"
}

start_master() { # number
  CADASTRE_LOGS_DIR=$WORK/m$1/logs "$MASTER_COMMAND" master start --conf "$WORK/m$1/cadastre.properties" \
    >>"$WORK/m$1/out.log" 2>&1 &
  MASTER_PID[$1]=$!
  disown
}

# A metric of one master, without its fraction.
metric_of() { metrics_at $((PORT + 3 * $1 - 1)) | awk -v name="$2" '$1 == name {printf "%.0f\n", $2}'; } # number, name

# Prints the number of the leader. Fails if there is none.
print_leader_number() { # masters' numbers; by default all
  local n
  [ $# -gt 0 ] || set -- "${!MASTER_PID[@]}"
  for n in "$@"; do
    [ "$(metric_of "$n" cadastre_raft_leader 2>/dev/null)" != 1 ] || { echo "$n"; return; }
  done
  return 1
}
