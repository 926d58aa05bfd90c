# The names of the checks and measurements; source it. Each is a script whose second line is its summary.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
CHECKS=$ROOT/tests-distributed/checks
MEASUREMENTS=$ROOT/bench/measurements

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
