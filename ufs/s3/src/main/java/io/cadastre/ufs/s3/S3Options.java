package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.AwsHosts;
import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.S3Product;
import io.cadastre.core.config.ByteSizeType;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.config.ValueType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.CannedAcl;
import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.RequestPrices;
import io.cadastre.ufs.s3.request.Encryption;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.UfsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The options of a mount, checked. Immutable. Their names and meanings are in `docs/stores/s3.md`.
 *
 * @param endpoint empty for the one that AWS has for the region
 * @param foundEndpoint whether the endpoint is not an option of the mount but named by this host
 * @param foreignAlias whether the bucket's name is an alias of another service that speaks S3
 * @param region empty for the {@link HostRegion}, or on AWS the one that the bucket redirects to
 * @param pathStyle whether the bucket stands in the path of requests and not in the host name
 * @param credentials how requests are signed
 * @param caFile certificates that are trusted instead of the JVM's, PEM
 * @param retriesMax retries of one request, after the first attempt
 * @param outlastsThrottling whether a throttled request is repeated beyond that, until its deadline
 * @param connectionsMax most connections at once
 * @param requestTimeout of one attempt
 * @param singleCopyMaxBytes larger objects are copied in parts
 * @param requesterPays whether requests say that their sender pays for them
 * @param hidesFolderMarkers whether empty objects named `NAME_$folder$` are not files
 * @param conditions whether requests carry conditions
 * @param ranges the value of {@link KeyOrder#OPTION}
 * @param product the server that {@link S3Product#OPTION} names
 * @param encryption of the objects that the mount writes
 * @param acl the canned ACL of the objects that the mount writes
 * @param prices what requests cost
 */
public record S3Options(
    Optional<URI> endpoint,
    boolean foundEndpoint,
    boolean foreignAlias,
    Optional<String> region,
    boolean pathStyle,
    Credentials credentials,
    Optional<Path> caFile,
    int retriesMax,
    boolean outlastsThrottling,
    int connectionsMax,
    Duration connectTimeout,
    Duration requestTimeout,
    long singleCopyMaxBytes,
    boolean requesterPays,
    boolean hidesFolderMarkers,
    Conditions conditions,
    String ranges,
    S3Product product,
    Encryption encryption,
    Optional<String> acl,
    StorePrices prices) {
  static final String ENDPOINT = "s3.endpoint";
  public static final String REGION = "s3.region";
  static final String PATH_STYLE = "s3.path.style";
  static final String ACCESS_KEY_ID = "s3.access.key.id";
  static final String SECRET_KEY = "s3.secret.key";
  static final String SESSION_TOKEN = "s3.session.token";
  static final String ANONYMOUS = "s3.anonymous";
  static final String PROFILE = "s3.profile";
  static final String CA_FILE = "s3.ca.file";
  static final String RETRIES_MAX = "s3.retries.max";
  static final String CONNECTIONS_MAX = "s3.connections.max";

  /** More than the 128 ranges of a read. A connection is opened only when a request needs it. */
  private static final int DEFAULT_CONNECTIONS =
      Math.clamp(16L * Runtime.getRuntime().availableProcessors(), 160, 512);

  static final String CONNECT_TIMEOUT = "s3.connect.timeout";
  static final String REQUEST_TIMEOUT = "s3.request.timeout";
  static final String SINGLE_COPY_MAX = "s3.single.copy.max";
  public static final String REQUESTER_PAYS = "s3.requester.pays";
  static final String HIDE_FOLDER_MARKERS = "s3.hide.folder.markers";
  public static final String CONDITIONS = "s3.conditions";
  static final String PRICES = "s3.prices";

  /** All of them, but for those of {@link QueueOptions}. */
  static final Set<String> KNOWN =
      Set.of(
          ENDPOINT,
          REGION,
          PATH_STYLE,
          ACCESS_KEY_ID,
          SECRET_KEY,
          SESSION_TOKEN,
          ANONYMOUS,
          PROFILE,
          CA_FILE,
          RETRIES_MAX,
          CONNECTIONS_MAX,
          CONNECT_TIMEOUT,
          REQUEST_TIMEOUT,
          SINGLE_COPY_MAX,
          REQUESTER_PAYS,
          HIDE_FOLDER_MARKERS,
          CONDITIONS,
          KeyOrder.OPTION,
          S3Product.OPTION,
          Encryption.ALGORITHM,
          Encryption.KEY,
          CannedAcl.OPTION,
          PRICES);

  static final String ANY_REGION = "[A-Za-z0-9][A-Za-z0-9-]{0,62}";

  /** The suffixes of access points for FSx, Object Lambda and Outposts. */
  private static final Pattern FOREIGN_ALIAS = Pattern.compile(".*(-ext-s3alias|--ol-s3|--op-s3)");

  private static final DurationType TIMEOUTS = DurationType.between("10ms", "1h").orMillis();

  /** AWS copies objects of up to 5 GiB by one request; a part has at least 5 MiB. */
  private static final ByteSizeType COPIES = ByteSizeType.between("5MB", "5GB");

  /** Blanks, or a line of a credentials file or script. */
  private static final Pattern NOT_BARE = Pattern.compile("(?i)\\s|^aws_[a-z_]+=");

  /** How requests are signed. */
  sealed interface Credentials {
    /** Not at all. */
    record Anonymous() implements Credentials {}

    /** By a key. */
    record Key(String id, String secret, Optional<String> sessionToken) implements Credentials {
      /** Never shown. */
      @Override
      public String toString() {
        return "Key[***]";
      }
    }

    /** By a profile of the files `~/.aws/config` and `~/.aws/credentials`. */
    record Profile(String name) implements Credentials {}

    /** As the SDK finds them: environment, files, the machine's role. */
    record Found() implements Credentials {}
  }

  /** Whether requests carry conditions such as `If-None-Match`. */
  public enum Conditions {
    /** Sent, and believed of AWS only. */
    AUTO,
    /** Sent and believed: the endpoint is known to keep them. */
    ON,
    /** Never sent. */
    OFF
  }

  /**
   * Reads and checks all options.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming the option; never with a secret's value
   */
  static S3Options of(UfsSettings settings, String scheme, String bucket) {
    Set<String> known = new TreeSet<>(KNOWN);
    known.addAll(QueueOptions.KNOWN);
    known.add(MountOption.WEBHOOK_SECRET);
    settings.checkOptions(scheme, known);
    Optional<URI> endpoint = settings.option(ENDPOINT).map(text -> endpoint(ENDPOINT, text));
    return new S3Options(
        endpoint,
        false,
        FOREIGN_ALIAS.matcher(bucket).matches(),
        settings.option(REGION).map(text -> region(REGION, text)),
        bool(settings, PATH_STYLE).orElse(endpoint.isPresent()),
        credentials(settings),
        settings.option(CA_FILE).map(Path::of),
        number(settings, RETRIES_MAX, 0, 20, 5),
        settings.option(RETRIES_MAX).isEmpty(),
        number(settings, CONNECTIONS_MAX, 1, 1_000, DEFAULT_CONNECTIONS),
        value(settings, CONNECT_TIMEOUT, TIMEOUTS, "5s"),
        value(settings, REQUEST_TIMEOUT, TIMEOUTS, "30s"),
        value(settings, SINGLE_COPY_MAX, COPIES, "128MB"),
        bool(settings, REQUESTER_PAYS).orElse(false),
        bool(settings, HIDE_FOLDER_MARKERS).orElse(false),
        conditions(settings),
        ranges(settings),
        product(settings),
        Encryption.of(settings),
        settings.option(CannedAcl.OPTION).map(CannedAcl::parse),
        prices(settings, endpoint.isEmpty() ? "aws" : "none"));
  }

  static URI endpoint(String option, String text) {
    URI uri;
    try {
      uri = new URI(text.strip());
    } catch (URISyntaxException e) {
      throw badEndpoint(option, text);
    }
    boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
    boolean bare = uri.getPath() == null || uri.getPath().isEmpty() || uri.getPath().equals("/");
    if (uri.getHost() == null && String.valueOf(uri.getRawAuthority()).contains("_")) {
      throw MetadataException.invalid(
          "option " + option,
          "the AWS SDK does not accept an underscore in a host name; use an alias or an IP address");
    }
    if (!web || uri.getHost() == null || !bare || uri.getRawQuery() != null) {
      throw badEndpoint(option, text);
    }
    if (uri.getUserInfo() != null) {
      // Not echoed: it may hold a password.
      throw MetadataException.invalid(
          "option " + option, "contains user information; pass credentials as separate options");
    }
    return uri;
  }

  private static MetadataException badEndpoint(String option, String text) {
    return MetadataException.invalid(
        "option " + option,
        (text.indexOf('@') >= 0 ? "" : "'" + text + "': ")
            + "expected a URL without a path, such as https://minio.example:9000");
  }

  static String region(String option, String text) {
    if (!text.matches(ANY_REGION)) {
      throw MetadataException.invalid(
          "option " + option, "'" + text + "': expected a region such as eu-central-1");
    }
    return text;
  }

  private static Credentials credentials(UfsSettings settings) {
    Optional<String> id = secret(settings, ACCESS_KEY_ID);
    Optional<String> secret = secret(settings, SECRET_KEY);
    Optional<String> token = secret(settings, SESSION_TOKEN);
    Optional<String> profile = settings.option(PROFILE);
    boolean anonymous = bool(settings, ANONYMOUS).orElse(false);
    if (id.isPresent() != secret.isPresent()) {
      String missing = id.isPresent() ? SECRET_KEY : ACCESS_KEY_ID;
      throw MetadataException.invalid(
          "option " + missing,
          "is missing; set both the access key id and the secret key, or neither");
    }
    if (token.isPresent() && id.isEmpty()) {
      throw MetadataException.invalid(
          "option " + SESSION_TOKEN, "also requires " + ACCESS_KEY_ID + " and " + SECRET_KEY);
    }
    int ways = (anonymous ? 1 : 0) + (id.isPresent() ? 1 : 0) + (profile.isPresent() ? 1 : 0);
    if (ways > 1) {
      throw MetadataException.invalid(
          "store options",
          "set only one of "
              + ANONYMOUS
              + ", "
              + ACCESS_KEY_ID
              + " with its secret, and "
              + PROFILE);
    }
    if (anonymous) {
      return new Credentials.Anonymous();
    } else if (id.isPresent()) {
      return new Credentials.Key(id.get(), secret.get(), token);
    }
    return profile.<Credentials>map(Credentials.Profile::new).orElseGet(Credentials.Found::new);
  }

  /** Never echoed. */
  private static Optional<String> secret(UfsSettings settings, String key) {
    Optional<String> text = settings.option(key);
    if (text.isPresent() && text.get().isBlank()) {
      throw MetadataException.invalid("option " + key, "is empty");
    }
    if (text.isPresent() && NOT_BARE.matcher(text.get()).find()) {
      throw MetadataException.invalid(
          "option " + key,
          "contains more than the key itself; remove its name, '=' and whitespace");
    }
    return text;
  }

  private static Conditions conditions(UfsSettings settings) {
    String text = settings.option(CONDITIONS).orElse("auto");
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "auto" -> Conditions.AUTO;
      case "on" -> Conditions.ON;
      case "off" -> Conditions.OFF;
      default -> throw bad(CONDITIONS, text, "auto, on or off");
    };
  }

  private static String ranges(UfsSettings settings) {
    String text = settings.option(KeyOrder.OPTION).orElse("auto");
    if (KeyOrder.Trust.of(text, false).isEmpty()) {
      throw bad(KeyOrder.OPTION, text, "auto, on or off");
    }
    return text;
  }

  private static S3Product product(UfsSettings settings) {
    String text = settings.option(S3Product.OPTION).orElse("auto");
    return S3Product.ofOption(text)
        .orElseThrow(() -> bad(S3Product.OPTION, text, "auto, ozone, google or other"));
  }

  private static StorePrices prices(UfsSettings settings, String otherwise) {
    String text = settings.option(PRICES).orElse(otherwise);
    return RequestPrices.parse(text).orElseThrow(() -> bad(PRICES, text, RequestPrices.EXPECTED));
  }

  private static Optional<Boolean> bool(UfsSettings settings, String key) {
    return settings
        .option(key)
        .map(text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true" -> true;
              case "false" -> false;
              default -> throw bad(key, text, "true or false");
            });
  }

  private static int number(UfsSettings settings, String key, int min, int max, int otherwise) {
    Optional<String> text = settings.option(key);
    if (text.isEmpty()) {
      return otherwise;
    }
    String expected = "a whole number from " + min + " to " + max;
    try {
      int value = Integer.parseInt(text.get());
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw bad(key, text.get(), expected);
    }
    throw bad(key, text.get(), expected);
  }

  private static <T> T value(
      UfsSettings settings, String key, ValueType<T> type, String otherwise) {
    String text = settings.option(key).orElse(otherwise);
    try {
      return type.parse(text);
    } catch (IllegalArgumentException e) {
      throw bad(key, text, type.expected());
    }
  }

  private static MetadataException bad(String key, String text, String expected) {
    return MetadataException.invalid("option " + key, "'" + text + "': expected " + expected);
  }

  S3Options withFoundEndpoint(URI other) {
    return new S3Options(
        Optional.of(other),
        true,
        foreignAlias,
        region,
        pathStyle,
        credentials,
        caFile,
        retriesMax,
        outlastsThrottling,
        connectionsMax,
        connectTimeout,
        requestTimeout,
        singleCopyMaxBytes,
        requesterPays,
        hidesFolderMarkers,
        conditions,
        ranges,
        product,
        encryption,
        acl,
        prices);
  }

  /** Whether the mount hides this object, as a directory marker of EMRFS or S3N. */
  boolean hides(ObjectStatus object) {
    return hidesFolderMarkers && object.size() == 0 && object.key().endsWith("_$folder$");
  }

  /** Whether Amazon S3 itself holds the objects, whose behavior is known. */
  public boolean aws() {
    return hasAwsEndpoint() && !foreignAlias;
  }

  public boolean hasAwsEndpoint() {
    return endpoint.map(AwsHosts::isS3).orElse(true);
  }

  public KeyOrder.Trust rangeTrust() {
    return KeyOrder.Trust.of(ranges, aws()).orElseThrow();
  }

  /** Whether conditions are kept for certain. */
  public boolean conditionsHold() {
    return conditions == Conditions.ON || (conditions == Conditions.AUTO && aws());
  }

  /** Whether CopyObject certainly stores a stamp. An unknown endpoint may ignore new metadata. */
  boolean stampsHold() {
    return aws() || conditionsHold();
  }
}
