# shellcheck shell=bash
# Runs the tests of a built checkout from one queue of jobs. A job is a check, or a JVM that takes the test classes of one module until
# none is left; see QueueWorker in the tests of core. Source it after common.sh. The caller sets $work to a scratch directory, and stops
# the $process_groups when it exits.
# shellcheck disable=SC2154

# Tests wait for more than half of their time. Further jobs would only compete for the processors' caches.
MAX_JOBS=$(($(nproc) * 5 / 2))

# Surefire's options. Huge pages make page faults rarer, which are slow in a virtual machine, and javac has verified the classes.
read -ra TEST_JVM <<<"$(sed -n 's:.*<surefire.jvm>\(.*\)</surefire.jvm>.*:\1:p' "$ROOT/pom.xml")"
TEST_JVM+=(-ea -XX:+UseTransparentHugePages -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote)
# A test that hangs must not keep the other classes of its module from running.
TEST_JVM+=(-Djunit.jupiter.execution.timeout.testable.method.default=10m)
JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java

# The Hadoop client is tested with the oldest supported Hadoop, whose tests are skipped without a Java 17.
java_for() { # module
  if [ "$1" = client-hadoop ] && java_17; then return; fi
  echo "$JAVA"
}

# The classes that Surefire would run.
test_classes() { # module
  find "$1/src/test/java" \( -name 'Test*.java' -o -name '*Test.java' -o -name '*Tests.java' -o -name '*TestCase.java' \) -printf '%P\n' |
    sed 's:\.java$::; s:/:.:g' | sort
}

junit_modules() {
  local module
  for module in $(test_modules); do
    [ ! -d "$module/src/test/java" ] || echo "$module"
  done
}

modules_with_needs() {
  local module
  for module in $(junit_modules); do
    if grep -rqE '^ *@Needs' "$module/src/test/java"; then echo "$module"; fi
  done
}

queue_of() { echo "$work/queues/${1//\//-}${2:-}"; } # module, --hide-tools

# The classes of tests/longest-first.txt come first, in its order.
fill_queues() {
  local module queue
  for module in $(junit_modules); do
    queue=$(queue_of "$module")
    mkdir -p "$queue"
    test_classes "$module" | awk 'NR == FNR { rank[$0] = NR; next } { print ($0 in rank ? rank[$0] : 1000000), $0 }' tests/longest-first.txt - |
      sort -sn | cut -d ' ' -f 2 >"$queue/classes"
  done
}

run_worker() { # module, --hide-tools
  local queue reports=target/surefire-reports options=()
  queue=$(queue_of "$@")
  if [ $# -gt 1 ]; then
    mkdir "$queue"
    cp "$(queue_of "$1")/classes" "$queue"
    reports=$queue/reports options=(-Dcadastre.test.hide.tools=true)
  fi
  # No JVM starts for a module whose last class is taken.
  [ ! -e "$queue/$(tail -n 1 "$queue/classes")" ] || return 0
  cd "$1" || return
  "$(java_for "$1")" "${TEST_JVM[@]}" "${options[@]}" -cp "$PWD/target/test-classes:$PWD/target/classes:$(cat target/test-class-path)" \
    io.cadastre.core.testing.QueueWorker "$queue" "$reports"
}

run_clojure_tests() {
  local namespaces
  cd tests-distributed || return
  namespaces=$(find src/test/clojure -name '*_test.clj' -printf '%P\n' | sed 's:\.clj$::; s:/:.:g; s:_:-:g' | sort | xargs)
  "$JAVA" "${TEST_JVM[@]}" -cp "src/test/clojure:target/classes:$(cat target/test-class-path)" clojure.main -e \
    "(let [names '[$namespaces]] (apply require 'clojure.test names)
       (System/exit (if ((resolve 'clojure.test/successful?) (apply (resolve 'clojure.test/run-tests) names)) 0 1)))"
}

# Waits for a free slot, and then starts the command in a process group of its own. A job that fails does not stop the others.
start_job() { # name, command...
  while [ "$(jobs -pr | wc -l)" -ge "$MAX_JOBS" ]; do wait -n || true; done
  set -m
  (
    # In `(...) || ...` bash would ignore set -e.
    set +e +m
    (set -e; "${@:2}") </dev/null
    status=$?
    [ "$status" = 0 ] || echo "  $1 (exit code $status)" >>"$work/failed-jobs"
  ) &
  process_groups+=($!)
  set +m
}

start_workers() { # modules...
  local module
  for module; do start_job "$module" run_worker "$module"; done
}

# Like start_job, but prints the command's output only if it fails.
start_logged_job() { start_job "$1" run_logged "$@"; } # name, command...
run_logged() {
  local log start=$SECONDS status
  log=$(mktemp "$work/log.XXXXXX")
  set +e
  (set -e; "${@:2}") >"$log" 2>&1
  status=$?
  if [ "$status" = 0 ]; then grep '^SKIPPED' "$log"; else cat "$log"; fi
  printf '%-6s %5d s  %s\n' "$([ "$status" = 0 ] && echo ok || echo FAILED)" $((SECONDS - start)) "$1"
  return "$status"
}

count_tests() {
  find "$work/queues" -name result -not -path '*--hide-tools/*' -exec cat {} + |
    awk '{ passed += $1; failed += $2; skipped += $3 } END { print passed " passed, " failed " failed, " skipped " skipped" }'
}

# Prints the jobs and classes that have failed, and the classes that have no result because their JVM has ended.
failures() {
  local queue class failed
  cat "$work/failed-jobs" 2>/dev/null || true
  for queue in "$work"/queues/*; do
    while read -r class; do
      if ! read -r _ failed _ 2>/dev/null <"$queue/$class/result"; then
        echo "  $class (${queue##*/}) did not finish"
        cut -c -240 "$queue/$class/failures" 2>/dev/null || true
      elif [ "$failed" != 0 ]; then
        echo "  $class (${queue##*/})"
        grep -vE '^ *(Failures |MethodSource |$)' "$queue/$class/failures" | sed -n '1,10s/^/  /p' | cut -c -240
      fi
    done <"$queue/classes"
  done
}
