# shellcheck shell=bash
# Builds the container image without a container engine, for a check; source it after harness.sh and test-tools.sh.

DEBIAN_ROOT=$TOOLS_CACHE/image/debian-12-base.tar
BUILDAH=(buildah --root "$WORK/images" --runroot "$WORK/run" --storage-driver vfs)

# Installs Debian 12 into an archive, unless that archive exists.
cache_debian() { # archive, packages separated by commas
  [ ! -e "$1" ] || return 0
  mmdebstrap --variant=essential "--include=$2" bookworm "$WORK/debian.tar"
  install -D -m 644 "$WORK/debian.tar" "$1.$$"
  mv "$1.$$" "$1"
  rm "$WORK/debian.tar"
}
# RocksDB needs libstdc++, which Temurin's image has too.
cache_base() { cache_debian "$DEBIAN_ROOT" passwd,curl,libstdc++6; }

TARBALL=$ROOT/dist/target/cadastre-$VERSION.tar.gz
build_tarball() { ! is_outdated "$TARBALL" || maven -q -DskipTests -pl dist -am package; }

# Unpacks the tarball, and makes it the current directory.
enter_tarball() {
  mkdir "$WORK/unpacked"
  cd "$WORK/unpacked" || exit
  tar -xf "$TARBALL" --strip-components 1
}

# Builds the Dockerfile on Debian with this host's Java. The build starts a cluster, so $BUILDAH must run in a network namespace of the check.
build_image() { # name
  local container
  container=$("${BUILDAH[@]}" from scratch)
  "${BUILDAH[@]}" add "$container" "$DEBIAN_ROOT" /
  "${BUILDAH[@]}" copy "$container" "$(dirname "$(readlink -f "$(command -v java)")")/.." /opt/java
  "${BUILDAH[@]}" config --env PATH=/opt/java/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  "${BUILDAH[@]}" commit --rm "$container" localhost/java
  "${BUILDAH[@]}" build --pull-never --isolation chroot --from localhost/java -f examples/container/Dockerfile -t "$1" .
}
