package io.cadastre.ufs.s3;

import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * The S3 servers of other projects on which tests run. Each listens on loopback only, with update
 * checks and telemetry off, and accepts the key of {@link S3Server}.
 *
 * <p>A parameterized test uses {@code @MethodSource(RealS3.SELECTED)}. {@link Tool} finds the
 * program of each server, except for {@link SharedOzone}.
 */
public enum RealS3 {
  @Needs(Tool.MINIO)
  MINIO(
      Limit.TRUNCATES_LAST_PAGE,
      Limit.ONE_ENTRY_PER_NAME,
      Limit.ONLY_PATHS_AS_KEYS,
      Limit.CLOSES_AFTER_412) {
    @Override
    String launch(Path program, int port, int adminPort, ServerProcesses processes)
        throws IOException {
      processes.setVariables(
          Map.of(
              "MINIO_ROOT_USER", S3Server.KEY_ID,
              "MINIO_ROOT_PASSWORD", S3Server.SECRET,
              "MINIO_BROWSER", "off",
              "MINIO_UPDATE", "off",
              "MINIO_CALLHOME_ENABLE", "off"));
      processes.start(program, "server", "--quiet", "--address", "127.0.0.1:" + port, "data");
      return processes.run(program, "--version").split(" ")[2];
    }
  },

  @Needs(Tool.SEAWEEDFS)
  SEAWEEDFS(
      Limit.ONE_ENTRY_PER_NAME,
      Limit.ONLY_PATHS_AS_KEYS,
      Limit.BACKSLASH_IS_SLASH,
      Limit.NO_MARKER_COPIES,
      Limit.NO_VERSIONING,
      Limit.KEEPS_EMPTY_DIRECTORIES,
      Limit.LISTS_BY_NAME) {
    @Override
    String launch(Path program, int port, int adminPort, ServerProcesses processes)
        throws IOException {
      processes.setVariables(
          Map.of(
              "AWS_ACCESS_KEY_ID", S3Server.KEY_ID,
              "AWS_SECRET_ACCESS_KEY", S3Server.SECRET,
              // Each bucket has its own volumes, seven by default.
              "WEED_MASTER_VOLUME_GROWTH_COPY_1", "1"));
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "server",
                  "-dir=.",
                  "-ip=127.0.0.1",
                  "-ip.bind=127.0.0.1",
                  "-master.telemetry=false",
                  "-master.peers=none",
                  "-volume.max=10000",
                  "-volume.preStopSeconds=0",
                  "-filer.localSocket=filer.sock",
                  "-s3",
                  "-s3.localSocket=s3.sock",
                  "-s3.port.iceberg=0",
                  "-s3.port=" + port,
                  "-s3.port.grpc=" + FreePorts.find(1).get(0)));
      arguments.add("-filer.port=" + adminPort);
      arguments.add("-filer.port.grpc=" + FreePorts.find(1).get(0));
      for (String part : List.of("master", "volume")) {
        List<Integer> ports = FreePorts.find(2);
        arguments.add("-" + part + ".port=" + ports.get(0));
        arguments.add("-" + part + ".port.grpc=" + ports.get(1));
      }
      processes.start(program, arguments.toArray(String[]::new));
      return processes.run(program, "version").split(" ")[2];
    }

    /** Turns off the cleaner of empty folders, which also deletes a file of a folder's name. */
    @Override
    String createBucket(S3Client client, String name, int adminPort) throws IOException {
      String bucket = super.createBucket(client, name, adminPort);
      URI uri = URI.create("http://127.0.0.1:" + adminPort + "/buckets/" + bucket + "?tagging");
      HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
      request.setRequestMethod("PUT");
      request.setRequestProperty("Seaweed-X-Amz-Allow-Empty-Folders", "true");
      request.getInputStream().close();
      return bucket;
    }
  },

  @Needs(Tool.CEPH)
  CEPH(
      Limit.NO_CONDITIONAL_COPIES, Limit.NO_EMPTY_CHUNKED_UPLOADS, Limit.HANGS_ON_REFUSED_WEBHOOK) {
    @Override
    String launch(Path program, int port, int adminPort, ServerProcesses processes)
        throws IOException {
      return CephCluster.launch(program, port, processes);
    }
  },

  @Needs(Tool.GARAGE)
  GARAGE(
      Limit.NO_CONDITIONAL_CREATES,
      Limit.NO_CONDITIONAL_COPIES,
      Limit.NO_TAGS,
      Limit.NO_VERSIONING) {
    @Override
    String launch(Path program, int port, int adminPort, ServerProcesses processes)
        throws IOException {
      return GarageNode.launch(program, port, processes);
    }
  },

  @Needs(Tool.SWIFT)
  SWIFT(
      Limit.NO_CONDITIONAL_CREATES,
      Limit.NO_CONDITIONAL_COPIES,
      Limit.NO_TAGS,
      Limit.NO_EMPTY_CHUNKED_UPLOADS,
      Limit.LATE_LISTINGS,
      Limit.NO_PREFIX_BEFORE_SURROGATES) {
    @Override
    String launch(Path program, int port, int adminPort, ServerProcesses processes)
        throws IOException {
      return SwiftCluster.launch(program, port, processes);
    }
  },

  /** Apache Ozone, with buckets of the layout FILE_SYSTEM_OPTIMIZED. */
  OZONE_FSO(
      Limit.ACCEPTS_ANY_KEY,
      Limit.NO_CONTENT_TYPES,
      Limit.MIXES_UTF8_AND_UTF16,
      Limit.NO_VERSIONING,
      Limit.ONE_ENTRY_PER_NAME,
      Limit.ONLY_PATHS_AS_KEYS,
      Limit.NO_MARKER_COPIES,
      Limit.REAL_DIRECTORIES,
      Limit.LISTS_BY_NAME) {
    @Override
    String createBucket(S3Client client, String name, int adminPort) throws IOException {
      return SharedOzone.createBucket("FILE_SYSTEM_OPTIMIZED", name);
    }
  },

  /** Apache Ozone, with buckets of the layout OBJECT_STORE. */
  OZONE_OBS(
      Limit.ACCEPTS_ANY_KEY,
      Limit.NO_CONTENT_TYPES,
      Limit.MIXES_UTF8_AND_UTF16,
      Limit.NO_VERSIONING) {
    @Override
    String createBucket(S3Client client, String name, int adminPort) throws IOException {
      return SharedOzone.createBucket("OBJECT_STORE", name);
    }
  };

  /** A difference from AWS that Cadastre cannot hide, and for which a test must allow. */
  public enum Limit {
    /** The keys {@code a} and {@code a/b} cannot both be listed. */
    ONE_ENTRY_PER_NAME,
    /** A key with an empty, dot or very long component is refused or rewritten. */
    ONLY_PATHS_AS_KEYS,
    /** A backslash in a key is stored as a slash. */
    BACKSLASH_IS_SLASH,
    /** After a 412 to a PUT, it closes the connection unannounced, which fails the next request. */
    CLOSES_AFTER_412,
    /** CopyObject refuses a directory marker, or creates a file. */
    NO_MARKER_COPIES,
    /** A listing has {@code a/x} before {@code a-b}, so Cadastre lists directory by directory. */
    LISTS_BY_NAME,
    /** It refuses an upload in signed chunks, at least an empty one. */
    NO_EMPTY_CHUNKED_UPLOADS,
    /** PutObject ignores or refuses If-None-Match. */
    NO_CONDITIONAL_CREATES,

    /** An object keeps no tags. */
    NO_TAGS,

    /** Under load or after a fault, a listing can lag behind the objects. */
    LATE_LISTINGS,

    /** A listing fails if its prefix ends with U+D7FF. */
    NO_PREFIX_BEFORE_SURROGATES,

    /** CopyObject and CompleteMultipartUpload both ignore If-None-Match. */
    NO_CONDITIONAL_COPIES,
    /** Buckets cannot have versions, or their listings are wrong after a few delete markers. */
    NO_VERSIONING,
    /** Each directory is listed like a marker, outlives its last file, and has no colon. */
    REAL_DIRECTORIES,
    /** A directory that has lost its last key stays in listings with the delimiter "/". */
    KEEPS_EMPTY_DIRECTORIES,
    /** A full page may be marked as truncated although no key follows. */
    TRUNCATES_LAST_PAGE,
    /** An object keeps no Content-Type. */
    NO_CONTENT_TYPES,
    /**
     * A listing repeats or omits names that sort differently in the two, so Cadastre refuses it.
     */
    MIXES_UTF8_AND_UTF16,
    /** If the webhook refuses connections, the server may stop posting until its restart. */
    HANGS_ON_REFUSED_WEBHOOK,
    /** The server of the tests checks no signature. */
    ACCEPTS_ANY_KEY
  }

  /** The name of {@link #selected} for JUnit's {@code MethodSource}. */
  public static final String SELECTED = "io.cadastre.ufs.s3.RealS3#selected";

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Limit> limits;

  RealS3(Limit... limits) {
    this.limits = List.of(limits);
  }

  public boolean has(Limit limit) {
    return limits.contains(limit);
  }

  /** The servers that the property {@code cadastre.stores} names, separated by commas. */
  public static List<RealS3> selected() {
    return Stream.of(System.getProperty("cadastre.stores", "minio").split(","))
        .filter(name -> !name.isEmpty())
        .map(name ->
            named(name)
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "cadastre.stores: '%s' is not one of %s"
                            .formatted(name, Arrays.toString(values())))))
        .toList();
  }

  public static Optional<RealS3> named(String name) {
    return Stream.of(values()).filter(kind -> kind.toString().equals(name)).findFirst();
  }

  /** Starts a server without buckets, and waits until it can store objects. */
  public RealS3Server start(Path directory) {
    return start(directory, Map.of());
  }

  /**
   * @param directory receives the server's data and logs
   * @param variables additional environment variables of the server
   */
  public RealS3Server start(Path directory, Map<String, String> variables) {
    boolean shared = this == OZONE_FSO || this == OZONE_OBS;
    int port = shared ? SharedOzone.S3_PORT : FreePorts.find(1).get(0);
    int adminPort = FreePorts.find(1).get(0);
    ServerProcesses processes = new ServerProcesses(directory);
    try {
      processes.setVariables(variables);
      String version =
          shared
              ? SharedOzone.version()
              : launch(Tool.valueOf(name()).path(), port, adminPort, processes);
      // For the table of scripts/lib/test-stores.
      System.out.println("STARTED " + this + " " + version);
      return new RealS3Server(this, version, port, adminPort, processes);
    } catch (IOException e) {
      processes.close();
      throw new UncheckedIOException(this + " did not start: " + e.getMessage(), e);
    }
  }

  /**
   * Starts the processes of a server, and returns its version.
   *
   * @param adminPort for the interface that {@link #createBucket} uses, if any
   */
  String launch(Path program, int port, int adminPort, ServerProcesses processes)
      throws IOException {
    throw new UnsupportedOperationException(this + " is not started by the tests");
  }

  /**
   * Creates a bucket with the settings that the manual requires. Returns its name, to which a
   * shared server adds a number.
   */
  String createBucket(S3Client client, String name, int adminPort) throws IOException {
    client.createBucket(request -> request.bucket(name));
    return name;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
