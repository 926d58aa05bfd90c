# shellcheck shell=bash
# The checks of scripts/test that need no build. Source it after common.sh and test-tools.sh, and set $work to a scratch directory.
# shellcheck disable=SC2154

# Backquotes and dollars in single quotes; functions whose arguments are optional.
NO_MISTAKES=SC2016,SC2119

# Every shell script that git knows, except Apache's mvnw. Without shellcheck, only their syntax is checked.
check_shell_scripts() {
  local scripts script
  mapfile -d '' scripts < <(git grep -lzE '^#! ?/(usr/)?bin/(env )?(ba|da)?sh' -- ':!mvnw')
  if has_tool shellcheck; then
    shellcheck -x -P SCRIPTDIR:scripts/lib -e "$NO_MISTAKES" "${scripts[@]}"
  else
    for script in "${scripts[@]}"; do bash -n "$script"; done
  fi
}

# CI runs no measurement. One that parses its arguments in shell must at least load its libraries, and refuse a wrong option.
check_measurements_start() {
  local script output
  for script in $(git grep -lE '^(lake_)?arguments ' bench/measurements); do
    if output=$(TMPDIR=$work "$script" --wrong-option 2>&1) || [[ $output != *usage:* ]]; then
      die "$script does not start: $output"
    fi
  done
}

# The generator of the trees of `scripts/bench matrix`.
check_matrix_trees() {
  if command -v python3 >/dev/null; then PYTHONPATH=bench python3 -B -m unittest --quiet matrix.test_tree; fi
}

# The modules of the web page. TypeScript's compiler finds names that do not exist and values of the wrong kind in plain JavaScript, too.
check_web_page() {
  if has_tool node-typescript; then
    tsc --allowJs --checkJs --noEmit --target es2022 --module es2022 --lib es2022,dom,dom.iterable \
      --noUnusedLocals --noUnusedParameters server/src/main/resources/web/*.js
  fi
}

# The Python client and its tests, by Debian's tools.
check_python() {
  if has_tool flake8; then
    flake8 --max-line-length 132 --extend-exclude build python bench/*.py bench/matrix tests-distributed/kubernetes tests/stores/src/test/python \
      tests/engines/python/sequences_jobs.py examples/tutorial
  elif command -v python3 >/dev/null; then
    python3 -c 'import ast, sys; [ast.parse(open(file).read(), file) for file in sys.argv[1:]]' python/{cadastre_fsspec,tests}/{,*/}*.py
  fi
  if has_tool mypy; then
    mypy --strict --ignore-missing-imports --allow-subclassing-any --allow-untyped-decorators --no-site-packages \
      --cache-dir /dev/null python/cadastre_fsspec python/tests bench/*.py bench/matrix tests-distributed/kubernetes tests/stores/src/test/python \
      tests/engines/python/sequences_jobs.py examples/tutorial
  fi
}

# The unit, the manifests and the alert rules of examples/, as far as this machine has what reads them.
check_examples() {
  local unit python
  unit=$(mktemp -d)
  # The program is not installed here.
  cp examples/systemd/* "$unit"
  sed -i 's:/opt/cadastre/bin/cadastre:/bin/true:' "$unit"/*
  if has_tool systemd; then systemd-analyze verify "$unit"/*; fi
  rm -r "$unit"
  if python=$(python_with yaml); then "$python" scripts/lib/strict-yaml examples/{kubernetes,backup-copy}/*.yaml; fi
  if has_tool helm; then scripts/lib/test-chart; fi
  if has_tool prometheus; then
    promtool check config --syntax-only examples/monitoring/prometheus*.yml
    promtool test rules examples/monitoring/alerts-test.yml
  fi
}

# The model of the sync rules. Spin translates it to C.
check_sync_model() {
  if has_tool spin && has_tool gcc && has_tool libc6-dev; then scripts/lib/check-sync-model; fi
}

run_static_checks() {
  check_shell_scripts
  check_measurements_start
  check_matrix_trees
  check_web_page
  check_python
  check_examples
  check_sync_model
}
