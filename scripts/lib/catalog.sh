# The names of the checks and measurements; source it. Each is a script whose second line is its summary.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
CHECKS=$ROOT/tests-distributed/checks
MEASUREMENTS=$ROOT/bench/measurements

# Names from earlier releases.
declare -A RENAMED=(
  [foundation-1]=fresh-clone [foundation-2]=leader-kills [foundation-3]=power-cut [foundation-4]=leader-pauses
  [foundation-5]=restart [foundation-6]=large-directory [foundation-7]=throughput [foundation-8]=local-load
  [foundation-9]=simulation [foundation-10]=bad-input [foundation-11]=nothing-undone [foundation-12]=missing-store
  [sync-1]=sync-triggers [sync-2]=sync-races [sync-3]=large-load [sync-4]=s3-load [sync-5]=slow-listings
  [sync-6]=reads-during-sync [sync-7]=killed-load [sync-8]=failing-stores [sync-9]=installed-stores
  [model]=simulation
)
# Measurements of earlier releases, each with the arguments of scripts/bench that cover it.
declare -A REPLACED=(
  [operations]='' [throughput]='' [read-price]='' [top]='' [secure-rates]=--tls
  [restart]=large-lake [backup-rates]=large-lake [uneven-lake]=large-lake
  [local-load]=large-load [slow-listings]=planning [s3-load]=planning
)
# Those that large-lake covers keep their own size.
declare -A REPLACED_FILES=([restart]=1000000 [backup-rates]=2000000 [uneven-lake]=5000000)

# If this measurement was replaced, runs its successor with the options that the successor accepts, and does not return.
exec_if_replaced() { # name, arguments...
  [ -n "${REPLACED[${1:-none}]+set}" ] || return 0
  local old=$1 kept=(${REPLACED[$1]:+"${REPLACED[$1]}"}) files=${REPLACED_FILES[$1]:-} ignored=()
  local small=--quick accepted='--base-port|--seconds|--warm-up|--json|--dir|--master-opts|-D'
  if [[ ${REPLACED[$old]} == [a-z]* ]]; then small=--small accepted=--base-port${files:+|--files}; fi
  shift
  while [ $# -gt 0 ]; do
    if [[ $1 =~ ^($accepted)$ ]]; then
      kept+=("${@:1:2}")
      shift
    elif [[ $1 =~ ^($accepted)=(.*) ]]; then
      kept+=("${BASH_REMATCH[@]:1}")
    elif [[ $1 == -D* && $accepted == *-D ]]; then
      kept+=("$1")
    else
      case $1 in
        --small | --quick) kept+=("$small") files=${files%0} ;;
        -h | --help) kept+=(--help) ;;
        *) ignored+=("$1") ;;
      esac
    fi
    shift || break
  done
  [[ -z $files || " ${kept[*]} " == *" --files "* ]] || kept+=(--files "$files")
  echo "The measurement '$old' was replaced. Running: scripts/bench ${kept[*]}${ignored[*]:+ (ignored: ${ignored[*]})}" >&2
  exec "$ROOT/scripts/bench" "${kept[@]}"
}

current_name() { echo "${RENAMED[${1:-none}]:-$1}"; }

names_in() { (cd "$1" && printf '%s\n' *); } # directory

is_in() { names_in "$1" | grep -xF -- "$2" >/dev/null; } # directory, name

list_scripts() { # directory
  local name
  for name in $(names_in "$1"); do printf '%-24s%s\n' "$name" "$(sed -n '2s/^# //p' "$1/$name")"; done
}

# The comment at the top of a script.
show_help() { sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$1"; }

# Of the names on standard input, the one with the smallest edit distance, if it is near or contains the given name.
nearest() { # name
  awk -v typed="$1" '
    function min(a, b) { return a < b ? a : b }
    function distance(a, b,    i, j, d) {
      for (i = 0; i <= length(a); i++)
        for (j = 0; j <= length(b); j++)
          d[i, j] = i * j == 0 ? i + j : min(min(d[i - 1, j], d[i, j - 1]) + 1, d[i - 1, j - 1] + (substr(a, i, 1) != substr(b, j, 1)))
      return d[length(a), length(b)]
    }
    { edits = distance(typed, $0) }
    (edits <= 3 || index($0, typed)) && (best == "" || edits < fewest) { best = $0; fewest = edits }
    END { print best }'
}

# Exits with 2 and says what may have been meant.
unknown_name() { # kind, name, the command that lists this kind
  local meant hint=
  meant=$({ names_in "$CHECKS"; names_in "$MEASUREMENTS"; } | nearest "$2")
  if is_in "$CHECKS" "$meant"; then
    hint=" Did you mean \`scripts/check $meant\`?"
  elif [ -n "$meant" ]; then
    hint=" Did you mean \`scripts/bench $meant\`?"
  fi
  echo "There is no $1 named '$2'.$hint \`$3 --list\` shows all names." >&2
  exit 2
}
