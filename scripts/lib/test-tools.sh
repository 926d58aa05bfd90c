# shellcheck shell=bash
# The programs that scripts/test uses beyond a JDK and Maven.

# Debian package -> what is not checked without it. axe-core, helm, jdk-25, minio and python-* are not packages; .ci/run installs them.
declare -A TEST_TOOLS=(
  [axe-core]="the accessibility of the web page"
  [chromium]="the web page in a browser"
  [flake8]="lint of the Python client"
  [gcc]="the model of the sync rules"
  [helm]="the Helm chart, and the manifests that are generated from it"
  [jdk-25]="the simulation, which runs on no other JDK"
  [iproute2]="the tutorial, and partitions in late-delivery"
  [jq]="verifying a backup without Cadastre"
  [libc6-dev]="the model of the sync rules"
  [lz4]="verifying a backup without Cadastre"
  [minio]="the store contract and the differential test on a real S3 server"
  [mypy]="types of the Python client"
  [node-typescript]="types of the web page's scripts"
  [openjdk-17-jre-headless]="the Hadoop client with Hadoop 3.3, which does not run on Java 25"
  [prometheus]="the alert rules and the scrape configurations"
  [python-env]="the Python client with s3fs, fsspec's own suite, the recipes, and the wheel"
  [python-newest]="the ways to end a write, in the newest Python"
  [python-oldest]="the ways to end a write, in the oldest supported Python"
  [python3-fsspec]="the Python client with the oldest supported fsspec"
  [python3-pytest]="the Python client with the oldest supported fsspec"
  [python3-yaml]="the Kubernetes manifests"
  [shellcheck]="lint of the shell scripts"
  [spin]="the model of the sync rules"
  [systemd]="the systemd unit"
  [util-linux]="file permissions, when the tests run as root"
)

# Prints a Python interpreter that has this module. Debian's packages are for /usr/bin/python3, which may not be first in PATH.
python_with() {
  local python
  for python in python3 /usr/bin/python3; do
    if "$python" -c "import $1" 2>/dev/null; then
      echo "$python"
      return
    fi
  done
  return 1
}

# Prints a Java 17, on which engines and Hadoop before 3.4.3 run: that of CADASTRE_TEST_JAVA_17_HOME, or else one in /usr/lib/jvm.
java_17() {
  local home
  for home in "${CADASTRE_TEST_JAVA_17_HOME:-}" /usr/lib/jvm/*; do
    if grep -qs '^JAVA_VERSION="17' "$home/release" && [ -x "$home/bin/java" ]; then
      echo "$home/bin/java"
      return
    fi
  done
  return 1
}

# Where .ci/run and scripts/test --stores install programs.
TOOLS_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/cadastre

# Prints the program of an S3 server. Tool, in the tests of core, searches the same places in the same order.
store_program() { # store, the program's path below its installation directory
  local variable=CADASTRE_TEST_${1^^}
  if [ -n "${!variable:-}" ]; then command -v "${!variable}"; else command -v "${2##*/}" || command -v "$TOOLS_CACHE/$1/$2"; fi
}

# Unpacks Debian packages, and the dependencies that this host lacks, into $TOOLS_CACHE/NAME. That needs no privileges, and starts no service.
unpack_from_debian() ( # name, packages...
  local target=$TOOLS_CACHE/$1 plan missing scratch package
  shift
  command -v apt-get >/dev/null || die "These packages come from Debian, and this host has no apt-get: $*"
  plan=$(apt-get install --simulate --no-install-recommends "$@") || die "apt cannot find $*. Run apt-get update."
  # A version in brackets marks an upgrade of an installed package.
  mapfile -t missing < <(awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }' <<<"$plan")
  echo "Unpacking $* into $target"
  mkdir -p "$TOOLS_CACHE"
  scratch=$(mktemp -d "$target.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  cd "$scratch" || exit
  apt-get download -qq -o APT::Sandbox::User="$(id -un)" "$@" "${missing[@]}" || die "apt cannot download $*. Run apt-get update."
  for package in ./*.deb; do dpkg -x "$package" root; done
  mv -T root "$target"
)

# Whether the program of this package is there, however it was installed.
has_tool() {
  case $1 in
    axe-core) [ -e "$TOOLS_CACHE/axe-core/node_modules/axe-core/axe.min.js" ] ;;
    chromium) command -v chromium || command -v chromium-browser ;;
    iproute2) command -v ip ;;
    jdk-25) [[ $("${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>&1) == *'version "25'* ]] ;;
    libc6-dev) [ -e /usr/include/stdio.h ] || gcc -E - <<<'#include <stdio.h>' 2>/dev/null ;;
    minio) store_program minio bin/minio ;;
    node-typescript) command -v tsc ;;
    openjdk-17-jre-headless) java_17 ;;
    prometheus) command -v promtool ;;
    python-env)
      "${CADASTRE_TEST_PYTHON:-python3}" -c 'import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1:])))' \
        duckdb fsspec.tests.abstract pip pyarrow pytest s3fs setuptools 2>/dev/null
      ;;
    python-newest | python-oldest)
      local variable=${1^^}
      variable=CADASTRE_TEST_${variable/-/_}
      "${!variable:-$TOOLS_CACHE/$1/bin/python}" -c 'import fsspec, pytest' 2>/dev/null
      ;;
    python3-fsspec | python3-pytest) /usr/bin/python3 -c "import ${1#python3-}" 2>/dev/null ;;
    python3-yaml) python_with yaml ;;
    systemd) command -v systemd-analyze ;;
    util-linux) command -v setpriv ;;
    *) command -v "$1" ;;
  esac >/dev/null
}

# Prints the tools that are missing, one per line.
missing_tools() {
  local package
  for package in "${!TEST_TOOLS[@]}"; do
    has_tool "$package" || echo "$package"
  done | sort
}

# Prints the Debian packages among them.
missing_packages() {
  missing_tools | sed -e '/^axe-core$/d' -e '/^helm$/d' -e '/^jdk-25$/d' -e '/^minio$/d' -e '/^python-/d'
}
