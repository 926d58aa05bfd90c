# shellcheck shell=bash
# Builds and runs the programs of tests/engines. Source it after scripts/lib/harness.sh.
source "$ROOT/scripts/lib/test-tools.sh"

# Sets $ENGINES_JAVA, because Spark 3.5 and 4.1 do not run on Java 25. PySpark gets it from its own settings, so other programs keep theirs.
choose_engines_java() {
  ENGINES_JAVA=$(java_17) || die "Spark needs a Java 17 in /usr/lib/jvm or CADASTRE_TEST_JAVA_17_HOME. On Debian 12: apt-get install openjdk-17-jre-headless"
  export ENGINES_JAVA SPARK_CONF_DIR=$WORK/spark-conf
  mkdir -p "$SPARK_CONF_DIR"
  printf 'export JAVA_HOME=%q\n' "${ENGINES_JAVA%/bin/java}" >"$SPARK_CONF_DIR/spark-env.sh"
}

# Compiles the module for a Maven profile, spark-4 or spark-3, and sets $ENGINES_CLASS_PATH. The first run downloads the engines.
build_engines() { # profile
  local target=$ROOT/tests/engines/target/$1
  choose_engines_java
  maven -q -B -f tests/engines/pom.xml -P "$1" compile dependency:build-classpath -Dmdep.outputFile="$target/class-path"
  ENGINES_CLASS_PATH=$target/classes:$(cat "$target/class-path")
}

# The jars that PySpark lacks for s3a. Needs `build_engines`.
s3a_class_path() { tr : '\n' <<<"$ENGINES_CLASS_PATH" | grep -E '/(hadoop-aws|software/amazon|org/reactivestreams|org/wildfly)' | paste -sd :; }

# Runs Java with the engines on the class path, and with the packages open that spark-submit opens.
java_with_engines() { # the Hadoop client's jar, arguments of java...
  local client=$1 package opens=()
  shift
  for package in java.lang java.lang.invoke java.lang.reflect java.io java.net java.nio java.util java.util.concurrent \
      java.util.concurrent.atomic sun.nio.ch sun.nio.cs sun.security.action sun.util.calendar; do
    opens+=("--add-opens=java.base/$package=ALL-UNNAMED")
  done
  # Spark 4.1 would choose the magic committer, because spark-hadoop-cloud is on the class path.
  local committer=(-Dspark.hadoop.fs.s3a.committer.name=file
    -Dspark.sql.parquet.output.committer.class=org.apache.parquet.hadoop.ParquetOutputCommitter
    -Dspark.sql.sources.commitProtocolClass=org.apache.spark.sql.execution.datasources.SQLHadoopMapReduceCommitProtocol)
  SPARK_LOCAL_IP=127.0.0.1 AWS_EC2_METADATA_DISABLED=true "$ENGINES_JAVA" -Xmx2g "${opens[@]}" "${committer[@]}" -cp "$client:$ENGINES_CLASS_PATH" "$@"
}

store_option() { store_options "$1" | sed -n "s/^--option=$2=//p"; } # store, option
store_control() { sed -n "s/^$1 control //p" "$WORK/stores.out"; } # store

# Points every S3 client at the test's own servers, whatever the caller's environment says. All servers accept the same key.
# $TEST_BUCKETS has a line "BUCKET ENDPOINT [ENCRYPTION]" for each of them, and $TEST_PROXIES "STORE URL" for each that records requests.
configure_s3_clients() { # stores...
  unset "${!AWS_@}"
  export AWS_EC2_METADATA_DISABLED=true AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_REGION=us-east-1
  export TEST_BUCKETS='' TEST_PROXIES
  TEST_PROXIES=$(sed -n 's/ control / /p' "$WORK/stores.out" 2>/dev/null || true)
  local store
  for store in "$@"; do
    AWS_ENDPOINT_URL=$(store_option "$store" s3.endpoint)
    AWS_ACCESS_KEY_ID=$(cat "$(store_option "$store" s3.access.key.id | sed 's/^file://')")
    AWS_SECRET_ACCESS_KEY=$(cat "$(store_option "$store" s3.secret.key | sed 's/^file://')")
    export AWS_ENDPOINT_URL AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    TEST_BUCKETS+="$(store_uri "$store" | cut -d / -f 3) $AWS_ENDPOINT_URL $(store_option "$store" s3.encryption)"$'\n'
  done
}

# Prints a JDK 25 or later: the wanted one, or else one in JAVA_HOME or /usr/lib/jvm.
find_trino_jdk() { # the wanted JDK, or nothing
  local jdk candidates=("${JAVA_HOME:-}" /usr/lib/jvm/*)
  [ -z "$1" ] || candidates=("$1")
  for jdk in "${candidates[@]}"; do
    if [ -x "$jdk/bin/javac" ] && grep -qsE '^JAVA_VERSION="(2[5-9]|[3-9][0-9])' "$jdk/release"; then
      realpath "$jdk"
      return
    fi
  done
  return 1
}

TRINO_HOME=$ROOT/tests/engines/target/trino
TRINO_POM=$ROOT/tests/engines/trino/pom.xml

copy_trino_module() { # module, directory in $TRINO_HOME
  maven -q -B -f "$TRINO_POM" -Dmodule="$1" dependency:copy-dependencies -DoutputDirectory="$TRINO_HOME/$2"
}

# Lays out a Trino server with its Hive and Iceberg plugins from the jars in Maven Central, which have no main class and no service files.
download_trino() { # JDK
  local name services
  rm -rf "$TRINO_HOME"
  mkdir -p "$TRINO_HOME"/{main,s3a}
  copy_trino_module trino-main lib
  copy_trino_module trino-hdfs hdfs
  for name in hive iceberg; do
    copy_trino_module "trino-$name" "plugin/$name"
    cp -Rl "$TRINO_HOME/hdfs" "$TRINO_HOME/plugin/$name"
    services=$TRINO_HOME/plugin/$name/services/META-INF/services
    mkdir -p "$services"
    echo "io.trino.plugin.$name.${name^}Plugin" >"$services/io.trino.spi.Plugin"
  done
  echo 'class TrinoMain { void main() { new io.trino.server.Server().start("test"); } }' >"$TRINO_HOME/main/TrinoMain.java"
  "$1/bin/javac" -proc:none -cp "$TRINO_HOME/lib/*" "$TRINO_HOME/main/TrinoMain.java"
}

# Installs Trino in $TRINO_HOME, with the two jars that docs/clients/trino.md adds to its plugins.
install_trino() { # JDK, the Hadoop client's jar
  local plugin s3a=$TRINO_HOME/s3a/target/trino-s3a.jar
  [ "$TRINO_HOME/main/TrinoMain.class" -nt "$TRINO_POM" ] || download_trino "$1"
  if [ "$ROOT/examples/trino/pom.xml" -nt "$s3a" ]; then
    rm -rf "$TRINO_HOME/s3a/target"
    cp "$ROOT/examples/trino/pom.xml" "$TRINO_HOME/s3a"
    maven -q -B -f "$TRINO_HOME/s3a/pom.xml" package || { rm -f "$s3a"; return 1; }
  fi
  for plugin in "$TRINO_HOME"/plugin/*; do cp "$2" "$s3a" "$plugin/hdfs"; done
}

PRESTO_HOME=$TOOLS_CACHE/presto
HIVE_HOME=$ROOT/tests/engines/target/hive

# Both run on the JDK 8 that comes with Presto.
install_presto_and_hive() {
  local pom=$ROOT/tests/engines/hive/pom.xml
  if [ ! -d "$PRESTO_HOME/opt/presto-server" ]; then
    command -v micromamba >/dev/null || die "Presto and Hive need micromamba. Install it, or select other engines with --engine."
    micromamba create -q -y -p "$PRESTO_HOME" -c conda-forge presto-server=0.284
  fi
  if [ "$pom" -nt "$HIVE_HOME/HiveServers.class" ]; then
    rm -rf "$HIVE_HOME"
    maven -q -B -f "$pom" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$HIVE_HOME/lib"
  fi
  "$PRESTO_HOME/bin/javac" -proc:none -cp "$HIVE_HOME/lib/*" -d "$HIVE_HOME" "$ROOT/tests/engines/hive/HiveServers.java"
}
