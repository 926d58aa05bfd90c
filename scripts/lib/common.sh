# shellcheck shell=bash
# Shared by all scripts; source it.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
VERSION=$(sed -n 's:^  <version>\(.*\)</version>$:\1:p' "$ROOT/pom.xml" | head -n 1)
INSTALLATION=$ROOT/dist/target/installation/cadastre-$VERSION
# The installed Maven, or the wrapper if there is none or it is older than 3.10. A jar's name tells that without starting Maven.
MAVEN=$(command -v mvn || echo "$ROOT/mvnw")
if compgen -G "$(dirname "$(readlink -f "$MAVEN")")/../lib/maven-core-3.[0-9x].*" >/dev/null; then MAVEN=$ROOT/mvnw; fi
export LC_ALL=C.UTF-8
# For the JVMs of checks: no warnings about native libraries, and a common pool in which tasks can block.
CHECK_JVM=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Djava.util.concurrent.ForkJoinPool.common.parallelism=64)

say() { printf '\n== %s\n' "$*"; }
die() { printf '%s\n' "$*" >&2; exit 1; }

# Fails without a JDK 25 or later, and says what to install.
check_tools() {
  local java_version remedy="Install one, such as Temurin 25 or Debian 13's openjdk-25-jdk-headless, and put it first in PATH."
  command -v javac >/dev/null || die "A JDK 25 is needed (javac was not found). $remedy"
  java_version=$(javac -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
  [ "${java_version:-0}" -ge 25 ] || die "A JDK 25 is needed; javac is version ${java_version:-unknown}. $remedy"
}

# Whether this file is missing, or older than a pom, a source of the product, or something in the other directories.
is_outdated() { # file, patterns of directories relative to the root...
  local directory source_filter=(-name pom.xml)
  for directory in '*/src/main' dist/src conf examples python/cadastre_fsspec scripts/{quickstart,roll} "${@:2}"; do
    source_filter+=(-o -path "./$directory" -o -path "./$directory/*")
  done
  # Only the time of its directory shows that a source was deleted or renamed. But Python's cache changes that time too.
  [ ! -e "$1" ] || [ -n "$(cd "$ROOT" && find . \( -name target -o -name __pycache__ \) -prune -o \
    \( "${source_filter[@]}" \) -newer "$1" ! -exec test -e '{}/__pycache__' \; -print -quit)" ]
}

# Builds the installation if it is missing or older than a source. With --quickstart it leaves out static analysis, tests and the tarball.
build_if_needed() { # [--quickstart]
  check_tools
  if is_outdated "$INSTALLATION/bin/cadastre"; then
    if [ "${1:-}" = --quickstart ]; then
      say "Building (the first build also downloads libraries)"
      maven_with_progress -Pquickstart -T 1C -pl dist -am package
    else
      say "Building (the first build takes a few minutes)"
      maven -q -DskipTests -pl dist -am package
    fi
    touch "$INSTALLATION/bin/cadastre"
  fi
}

BENCH_JAR=$ROOT/bench/target/cadastre-bench-$VERSION.jar
BENCH_CLASS_PATH="$BENCH_JAR:$ROOT/bench/target/lib/*"
CHECKS_JAR=$ROOT/tests-distributed/target/cadastre-tests-distributed-$VERSION.jar

# Runs Maven in this checkout, after any other run that was started this way: they share the target directories.
maven() {
  local lock=()
  if command -v flock >/dev/null; then lock=(flock --close "$ROOT/scripts"); fi
  (cd "$ROOT" && "${lock[@]}" "$MAVEN" "$@")
}

# Runs Maven and prints a line as each module starts. After a failure, it prints the errors and keeps the whole log.
maven_with_progress() {
  local log line start=$SECONDS module='Building ([^ ]+) .* \[([0-9]+/[0-9]+)]'
  log=$(mktemp "${TMPDIR:-/tmp}/cadastre-build.XXXXXX")
  if ! maven -B "$@" 2>&1 </dev/null | tee "$log" | while read -r line; do
    if [[ $line =~ $module ]]; then printf '%4d s  %5s  %s\n' $((SECONDS - start)) "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}"; fi
  done; then
    grep -m 30 -F '[ERROR]' "$log" >&2 || tail -n 30 "$log" >&2
    die "The build failed. Maven's output is in $log"
  fi
  rm "$log"
  echo "Built in $((SECONDS - start)) s"
}

# The modules of the main build that have tests.
test_modules() { # directory of a parent module, with a slash
  local name
  sed -n 's:.*<module>\(.*\)</module>.*:\1:p' "$ROOT/${1:-}pom.xml" | while read -r name; do
    if [ -d "$ROOT/${1:-}$name/src/test" ]; then echo "${1:-}$name"; else test_modules "${1:-}$name/"; fi
  done
}

remove_test_reports() { rm -rf "$ROOT"/{.,ufs,tests}/*/target/surefire-reports; }

# Prints the slowest test classes and the skipped tests.
summarize_test_reports() {
  java -XX:TieredStopAtLevel=1 "$ROOT/bench/src/main/java/io/cadastre/bench/report/TestReport.java" "$ROOT" \
    || echo "The test reports could not be read; the skipped tests are in Maven's output above."
}

build_bench() {
  check_tools
  is_outdated "$BENCH_JAR" || return 0
  say "Building the bench (the first build takes a few minutes)"
  rm -rf "$ROOT/bench/target/lib"
  maven -q -DskipTests -pl bench -am package
  touch "$BENCH_JAR"
}

build_peer() { # alluxio or zookeeper
  is_outdated "$ROOT/bench/peers/target/$1/class-path" || return 0
  say "Building the adapter for $1 (the first build downloads it)"
  maven -q -B -f bench/peers/pom.xml -P "$1" compile
  touch "$ROOT/bench/peers/target/$1/class-path"
}

# Maven's arguments to build the modules with their tests, and to write the tests' class paths.
WITH_TESTS=(-DskipTests package dependency:build-classpath -Dmdep.outputFile=target/test-class-path)
ALL_BUILT=$ROOT/target/all-built

# Builds every module with its tests. A later build would delete classes that another check is using.
build_checks() {
  check_tools
  if is_outdated "$ALL_BUILT" '*/src/test' || [ ! -e "$CHECKS_JAR" ] || [ ! -e "$BENCH_JAR" ]; then
    say "Building (the first build takes a few minutes)"
    rm -rf "$ROOT/bench/target/lib"
    local start
    start=$(date +@%s.%N)
    maven -q "${WITH_TESTS[@]}"
    mark_built "$start"
    cadastre master prepare >/dev/null || true # Checks start many masters, and the class archive halves the CPU time of each start.
  fi
  build_if_needed
}

# Maven leaves the time of a file that it need not change. An edit during the build must count as newer than the build.
mark_built() { # start of the build
  touch -d "$1" "$INSTALLATION/bin/cadastre" "$BENCH_JAR" "$ROOT"/{.,ufs,tests}/*/target/test-class-path "$ALL_BUILT"
}

# Sets $PORT to the first of 100 ports that no other check on this machine uses. The lock ends with the last process that inherits
# it. The ports lie below those that Linux gives to outgoing connections.
reserve_ports() {
  local file lock
  for ((PORT = 28000; PORT < 32700; PORT += 100)); do
    command -v flock >/dev/null || return 0
    file=/tmp/cadastre-ports-$PORT.lock
    [ -e "$file" ] || (umask 022 && : >>"$file")
    exec {lock}<"$file"
    if flock --nonblock "$lock"; then return 0; fi
    exec {lock}<&-
  done
  die "All ports for checks are reserved. Run fewer checks at a time, or stop the masters that earlier runs left behind."
}

# Replaces this shell by a program that starts masters from its own class path. Its heap is touched at the start, so that what
# grows later is not the heap.
exec_java() { # class path, class, arguments...
  exec java -Xms512m -Xmx512m -XX:+UseParallelGC -XX:+AlwaysPreTouch "${CHECK_JVM[@]}" \
    -Dcadastre.bench.log4j="$ROOT/conf/log4j2.xml" -Dcadastre.bench.log4j.quiet="$ROOT/conf/log4j2-cli.xml" \
    -Dlog4j2.configurationFile="$ROOT/conf/log4j2-cli.xml" -Dcadastre.bench.base.port="${PORT:-22100}" -cp "$@"
}

# Replace this shell by a measurement of the bench module, or by a check of tests-distributed that is written in Java.
exec_measurement() { # class, arguments...
  build_bench
  reserve_ports
  exec_java "$BENCH_CLASS_PATH" "io.cadastre.bench.proof.$1" "${@:2}"
}
exec_check() { # class, arguments...
  build_checks
  reserve_ports
  exec_java "$CHECKS_JAR:$BENCH_CLASS_PATH" "io.cadastre.checks.$1" "${@:2}"
}

cadastre() { "$ROOT/scripts/cadastre" "$@"; }
