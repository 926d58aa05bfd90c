package io.cadastre.core.token;

import io.cadastre.core.config.TypedText;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An access key of the S3 gateway, as one line of its key file: {@code ID SECRET user=NAME
 * groups=A,B ro=s3://BUCKET/PREFIX/ rw=... purge=...}. Wrong input causes an
 * IllegalArgumentException whose message never quotes the secret.
 */
public record GatewayKey(
    String id, String secret, String user, List<String> groups, List<Grant> grants) {
  /** The secret is split off first, because it may contain separators and single quotes. */
  private static final Pattern LINE = Pattern.compile("(?Us)\\s*+(\\S++)\\s++([^\\s#]\\S*+)(.*)");

  private static final Pattern SECOND_PREFIX =
      Pattern.compile("/,|,(?:s3[an]?://|r[ow]=|versions=|purge=|$)");
  private static final String FORM =
      "expected ACCESS_KEY SECRET user=NAME [groups=A,B], and ro=PREFIX, rw=PREFIX, versions=PREFIX or purge=PREFIX";

  /** What a grant allows. Each level includes reads. */
  public enum Level {
    RO,
    RW,
    /** Reading and listing earlier versions, whose permissions the cluster does not know. */
    VERSIONS,
    /** All others, and deleting versions, which cannot be undone. */
    PURGE;

    boolean includes(Level needed) {
      return this == needed || this == PURGE || needed == RO;
    }
  }

  /**
   * Access to the keys below one directory.
   *
   * @param bucket {@code *} for all buckets
   * @param prefix empty, or ends with a slash
   */
  public record Grant(Level level, String bucket, String prefix) {
    private static final Pattern LOCATION =
        Pattern.compile("(?i:s3[an]?://)?([A-Za-z0-9][\\w.-]*)(?:/([^*\"\\p{Cntrl}]*))?");

    /** Parses {@code *}, or a bucket and directory with an optional scheme and final {@code /*}. */
    public static Grant parse(Level level, String text) {
      if (text.equals("*")) {
        return new Grant(level, "*", "");
      }
      Matcher location = LOCATION.matcher(text.replaceFirst("/\\*$", "/"));
      if (!location.matches() || text.matches(".*,\\s*s3[an]?://.*")) {
        throw new IllegalArgumentException(
            "'"
                + text
                + "' is not a valid prefix; expected one s3://BUCKET/DIRECTORY/ without wildcards, or * for all buckets");
      }
      String path = Objects.requireNonNullElse(location.group(2), "");
      return new Grant(
          level, location.group(1), path.isEmpty() || path.endsWith("/") ? path : path + "/");
    }

    private boolean isIn(String name) {
      return bucket.equals("*") || bucket.equals(name);
    }

    @Override
    public String toString() {
      return field(
          level.name().toLowerCase(Locale.ROOT),
          bucket.equals("*") ? "*" : "s3://" + bucket + "/" + prefix);
    }
  }

  public GatewayKey {
    require(
        id.matches("[\\w.-]{3,128}"),
        "the access key must have 3 to 128 letters, digits, dots, hyphens or underscores");
    require(
        secret.matches("[!#-~]{16,128}") && !secret.matches("(user|groups|ro|rw|purge)=.*"),
        "the second word is the secret, and must have 16 to 128 ASCII characters");
    require(!user.isEmpty() && !grants.isEmpty(), "a key needs a user and a prefix; " + FORM);
    require(
        Stream.concat(Stream.of(user), groups.stream())
            .allMatch(name -> name.matches("[^\",\\p{Cntrl}]+")),
        "the name of a user or group must not be empty, or have quotes, commas or control characters");
    groups = List.copyOf(groups);
    grants = List.copyOf(grants);
  }

  /** Creates a key with a random id and a secret of 160 random bits. */
  public static GatewayKey generate(String user, List<String> groups, List<Grant> grants) {
    byte[] random = new byte[28];
    new SecureRandom().nextBytes(random);
    return new GatewayKey(
        "CDST" + HexFormat.of().withUpperCase().formatHex(random, 0, 8),
        HexFormat.of().formatHex(random, 8, random.length),
        user,
        groups,
        grants);
  }

  /** Returns empty for a blank line or a comment. */
  public static Optional<GatewayKey> parse(String line) {
    if (TypedText.withoutComment(line).isEmpty()) {
      return Optional.empty();
    }
    Matcher parts = LINE.matcher(line);
    require(parts.matches(), FORM);
    String fields = TypedText.before(parts.group(3), TypedText.TRAILING_COMMENT);
    TypedText.checkSplittable(fields);
    List<String> words = TypedText.words(fields);
    require(!words.isEmpty(), FORM);
    String user = "";
    List<String> groups = new ArrayList<>();
    List<Grant> grants = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      String[] field = TypedText.unquoted(word).split("=", 2);
      switch (field.length == 2 ? field[0] : "") {
        case "user" -> {
          require(user.isEmpty(), "user is set twice");
          user = field[1];
        }
        case "groups" -> groups.addAll(groupsOf(word));
        case "ro", "rw", "versions", "purge" -> {
          require(
              !TypedText.has(word, SECOND_PREFIX),
              "write ro= or rw= before each prefix, or put a prefix with a comma in quotes");
          grants.add(Grant.parse(Level.valueOf(field[0].toUpperCase(Locale.ROOT)), field[1]));
        }
        default ->
            throw new IllegalArgumentException(
                "word "
                    + (i + 3)
                    + " does not start with user=, groups=, ro=, rw=, versions= or purge=; put a value with spaces in double quotes");
      }
    }
    return Optional.of(
        new GatewayKey(literal(parts.group(1)), literal(parts.group(2)), user, groups, grants));
  }

  private static String literal(String word) {
    return TypedText.isQuoted(word) ? TypedText.unquoted(word) : word;
  }

  /** No name has a comma, so one separates names inside quotes too. */
  private static List<String> groupsOf(String word) {
    String list =
        TypedText.items(word).stream().map(TypedText::unquoted).collect(Collectors.joining(","));
    return Stream.of(list.substring(list.indexOf('=') + 1).split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Whether any grant covers the key, or every key with this prefix. */
  public boolean allows(String bucket, String key, Level needed) {
    return grants.stream()
        .anyMatch(grant ->
            grant.isIn(bucket) && key.startsWith(grant.prefix()) && grant.level().includes(needed));
  }

  /** Whether any grant is in this bucket. */
  public boolean reaches(String bucket) {
    return grants.stream().anyMatch(grant -> grant.isIn(bucket));
  }

  /** The line for the key file, which includes the secret. */
  public String toLine() {
    StringJoiner line =
        new StringJoiner(" ")
            .add(id)
            .add(TypedText.isQuoted(secret) || secret.startsWith("#") ? '"' + secret + '"' : secret)
            .add(field("user", user));
    if (!groups.isEmpty()) {
      line.add(field("groups", String.join(",", groups)));
    }
    grants.forEach(grant -> line.add(grant.toString()));
    return line.toString();
  }

  @Override
  public String toString() {
    return id;
  }

  private static String field(String name, String value) {
    return name
        + "="
        + (SECOND_PREFIX.matcher(value).find() ? '"' + value + '"' : TypedText.quoted(value));
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
