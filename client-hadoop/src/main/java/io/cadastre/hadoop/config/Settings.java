package io.cadastre.hadoop.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.util.StringUtils.TraditionalBinaryPrefix;

/** Reads the cluster's settings from an engine's Hadoop configuration. */
public final class Settings {
  public static final String MASTERS = "fs.cadastre.masters";
  public static final String TOKEN = "fs.cadastre.token";
  static final String IMPERSONATE = "fs.cadastre.impersonate";
  public static final String TLS_CA = "fs.cadastre.tls.ca";
  public static final String SYNC_INTERVAL = "fs.cadastre.sync.interval";
  public static final String SYNC_TABLES = "fs.cadastre.sync.tables";
  static final String SCOPE = "fs.cadastre.scope";
  public static final String TIMEOUT = "fs.cadastre.timeout";
  static final String COMMIT_WAIT = "fs.cadastre.commit.wait";
  public static final String ICEBERG_CHECK = "fs.cadastre.iceberg.check";
  public static final String LENGTH_CHECK = "fs.cadastre.length.check";
  public static final String COPY_CHECK = "fs.cadastre.copy.check";
  static final String ABSENCE_CHECK = "fs.cadastre.absence.check";
  public static final String ALLOW_SKIPPED = "fs.cadastre.allow.skipped";
  static final String LAZY_OPEN = "fs.cadastre.open.lazy";
  public static final String S3_FROM_MOUNT = "fs.cadastre.s3.from.mount";
  public static final String COMMITTER_DIRECTORY = "fs.cadastre.committer.directory";
  public static final String COMMITTER_PART_SIZE = "fs.cadastre.committer.part.size";

  public static final String SYNC_TABLES_HEADER = "Cadastre-Sync-Tables";

  private static final long COMMIT_WAIT_MILLIS = 3_000;
  // After a failover, an interrupted change can lock its path for over 30 s.
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final long LONGEST_MILLIS = 86_400_000;
  private static final long PART_BYTES = 16L << 20;
  private static final long MIN_PART_BYTES = 5L << 20;
  private static final long MAX_PART_BYTES = 1L << 30;
  private static final String FILE = "file:";
  private static final String ENVIRONMENT = "env:";
  private static final Pattern BARE_NUMBER = Pattern.compile("0*[1-9][0-9]*");
  private static final Pattern PRINTABLE = Pattern.compile("[!-~]+");

  /** Set by distcp's own defaults, which it loads before it opens a file system. */
  private static final String DISTCP_DEFAULT = "distcp.static.strategy.impl";

  /** Set in the job of {@code distcp -delete}, however distcp was started. */
  private static final String DISTCP_DELETE = "distcp.delete.missing.source";

  private static final Logger LOG = Logger.getLogger(Settings.class.getName());
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private Settings() {}

  /**
   * The sync interval of every request; empty if the policies of the path decide. Distcp gets 0,
   * because it deletes or skips files in the target according to its listing of the source.
   */
  public static String syncInterval(Configuration configuration) {
    boolean distcp =
        configuration.get(DISTCP_DEFAULT) != null || configuration.getBoolean(DISTCP_DELETE, false);
    String configured = configuration.getTrimmed(SYNC_INTERVAL, "");
    return configured.isEmpty() && distcp ? "0" : configured;
  }

  /** The headers that say how fresh reads and changes must be. */
  public static Map<String, String> syncHeaders(Configuration configuration) throws IOException {
    String tables = flag(configuration, SYNC_TABLES, "true");
    Map<String, String> headers = new HashMap<>();
    headers.put(SYNC_TABLES_HEADER, tables);
    String interval = syncInterval(configuration);
    if (!interval.isEmpty()) {
      headers.put("Cadastre-Sync-Interval", interval);
    }
    return headers;
  }

  /** Whether the user has agreed that {@link BucketSettings} takes endpoints from the cluster. */
  public static boolean takesS3FromMount(Configuration configuration) throws IOException {
    return Boolean.parseBoolean(flag(configuration, S3_FROM_MOUNT, "false"));
  }

  /** The directory of the namespace in which the committer keeps the state of its jobs. */
  public static String committerDirectory(Configuration configuration) throws IOException {
    String value = configuration.getTrimmed(COMMITTER_DIRECTORY, "/.commits");
    String path = value.replaceFirst("^cadastre:(//[^/]*)?", "").replaceAll("/+$", "");
    if (!path.startsWith("/")) {
      throw new IOException(
          COMMITTER_DIRECTORY + ": expected a directory such as /.commits, got '" + value + "'");
    }
    return path;
  }

  /** The size of the parts in which the committer uploads a file. S3 needs at least 5 MiB. */
  public static int committerPartBytes(Configuration configuration) throws IOException {
    String value = configuration.getTrimmed(COMMITTER_PART_SIZE, String.valueOf(PART_BYTES));
    String plain = value.replaceFirst("(?i)^([0-9]+) *([kmg]?)(i?b)?$", "$1$2");
    long bytes =
        plain.matches("(?i)[0-9]{1,10}|[0-9]{1,7}[kmg]")
            ? TraditionalBinaryPrefix.string2long(plain)
            : 0;
    if (bytes < MIN_PART_BYTES || bytes > MAX_PART_BYTES) {
      throw new IOException(
          COMMITTER_PART_SIZE + ": expected a size from 5M to 1G, got '" + value + "'");
    }
    return (int) bytes;
  }

  /** Hadoop's own parser takes a mistyped value for the default. */
  private static String flag(Configuration configuration, String key, String otherwise)
      throws IOException {
    String value = configuration.getTrimmed(key, otherwise);
    if (!value.matches("(?i)true|false")) {
      throw new IOException(key + ": expected true or false, got '" + value + "'");
    }
    return value;
  }

  /** The HTTP ports of the masters, as {@code http://host:port} or {@code https://host:port}. */
  public static List<String> masters(Configuration configuration) throws IOException {
    boolean encrypted = !configuration.getTrimmed(TLS_CA, "").isEmpty();
    boolean hasToken = !configuration.getTrimmed(TOKEN, "").isEmpty();
    List<String> masters = new ArrayList<>();
    for (String master : configuration.getTrimmedStrings(MASTERS)) {
      if (master.isEmpty()) {
        continue;
      }
      Address address = address(master, encrypted ? "https://" : "http://");
      if (address.isEncrypted() && address.host().contains("_") && !hasCustomVerifier()) {
        throw new IOException(
            MASTERS
                + ": Java cannot verify a TLS certificate for a host name with an underscore ("
                + master
                + "); use another name or address that the certificate lists");
      }
      if (hasToken && !address.isEncrypted() && !Address.isLoopback(address.host())) {
        throw new IOException(
            TOKEN + " is not sent unencrypted to another host (" + master + "); set " + TLS_CA);
      }
      masters.add(address.url());
    }
    if (masters.isEmpty()) {
      throw new IOException(
          MASTERS + " is not set: expected the HTTP ports of the masters, as host:port,host:port");
    }
    return masters;
  }

  /** The JDK also recognizes its own host name verifier by the name of the class. */
  public static boolean hasCustomVerifier() {
    String name = HttpsURLConnection.getDefaultHostnameVerifier().getClass().getName();
    return !name.equals("javax.net.ssl.HttpsURLConnection$DefaultHostnameVerifier");
  }

  private static Address address(String master, String defaultScheme) throws IOException {
    try {
      if (!master.contains(":")) {
        throw new IllegalArgumentException("The port is missing");
      }
      return Address.parse(master.contains("://") ? master : defaultScheme + master);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          MASTERS + ": expected host:port of a master's HTTP port, got '" + master + "'", e);
    }
  }

  /**
   * Logs a sync interval that has no unit and may have been meant as seconds, once in a process. As
   * for the masters, only whole seconds, such as 5000, are evidently milliseconds.
   */
  public static void warnOfBareInterval(Configuration configuration) {
    String text = configuration.getTrimmed(SYNC_INTERVAL, "");
    if (BARE_NUMBER.matcher(text).matches() && !text.endsWith("000") && WARNED.add(text)) {
      LOG.warning(
          SYNC_INTERVAL
              + ": '"
              + text
              + "' has no unit and is read as milliseconds; "
              + addUnit(text));
    }
  }

  /** Logs a warning, once for the JVM, if a key is set that the previous release had. */
  public static void warnOfRemovedKey(Configuration configuration) {
    String key = "fs.cadastre.list.gzip";
    if (configuration.get(key) != null && WARNED.add(key)) {
      LOG.warning(key + " no longer exists; remove it");
    }
  }

  private static String addUnit(String number) {
    return "add a unit, such as " + number + "s or " + number + "ms";
  }

  /** How long a request is retried before it fails. */
  public static int timeoutMillis(Configuration configuration) {
    long millis = millis(configuration, TIMEOUT, TIMEOUT_MILLIS);
    return (int) Math.max(1, Math.min(LONGEST_MILLIS, millis));
  }

  /** Whether {@link IcebergCheck} is on. */
  public static boolean checksIceberg(Configuration configuration) {
    return configuration.getBoolean(ICEBERG_CHECK, true);
  }

  public static boolean checksLength(Configuration configuration) {
    return configuration.getBoolean(LENGTH_CHECK, true);
  }

  /** Whether a copy routine that the client does not recognize is kept from destroying files. */
  public static boolean checksCopies(Configuration configuration) throws IOException {
    return Boolean.parseBoolean(flag(configuration, COPY_CHECK, "true"));
  }

  /** Whether the store must confirm that a file to read or move is missing. */
  public static boolean checksAbsence(Configuration configuration) throws IOException {
    return Boolean.parseBoolean(flag(configuration, ABSENCE_CHECK, "true"));
  }

  /** Whether a listing may leave out the entries of a store that the namespace cannot hold. */
  public static boolean allowsSkipped(Configuration configuration) throws IOException {
    return Boolean.parseBoolean(flag(configuration, ALLOW_SKIPPED, "false"));
  }

  /** Whether a plain {@code open} may leave the check of an object to the first read. */
  public static boolean opensLazily(Configuration configuration) {
    return configuration.getBoolean(LAZY_OPEN, false);
  }

  /** How long a reader waits for the commit of an object that is newer than its entry. */
  public static long commitWaitMillis(Configuration configuration) {
    return Math.min(LONGEST_MILLIS, millis(configuration, COMMIT_WAIT, COMMIT_WAIT_MILLIS));
  }

  /** Hadoop's own error does not name the setting. */
  private static long millis(Configuration configuration, String key, long otherwise) {
    String text = configuration.getTrimmed(key, "");
    if (BARE_NUMBER.matcher(text).matches()) {
      throw new NumberFormatException(key + ": '" + text + "' has no unit; " + addUnit(text));
    }
    try {
      return configuration.getTimeDuration(key, otherwise, TimeUnit.MILLISECONDS);
    } catch (NumberFormatException e) {
      throw new NumberFormatException(
          key + ": expected a duration such as 30s or 2m, got '" + configuration.get(key) + "'");
    }
  }

  /**
   * Returns the access token, or null if none is set. It is read again for each request, because
   * its file may change.
   *
   * @param reference the token's location: {@code file:PATH} or {@code env:NAME}
   */
  public static String token(String reference) throws IOException {
    if (reference.isEmpty()) {
      return null;
    }
    String token;
    if (reference.startsWith(FILE)) {
      token = TextFile.read(reference.substring(FILE.length()));
    } else if (reference.startsWith(ENVIRONMENT)) {
      token = System.getenv(reference.substring(ENVIRONMENT.length()));
    } else {
      throw new IOException(TOKEN + ": expected file:PATH or env:NAME, and not the token itself");
    }
    if (token == null || token.trim().isEmpty()) {
      throw new IOException(TOKEN + ": there is no token in " + reference);
    }
    if (!PRINTABLE.matcher(token.trim()).matches()) {
      throw new IOException(TOKEN + ": expected a token and nothing else in " + reference);
    }
    return token.trim();
  }
}
