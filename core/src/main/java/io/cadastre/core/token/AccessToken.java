package io.cadastre.core.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A bearer token with which a caller authenticates: {@code cad_ID_SECRET}. The id appears in lists
 * and logs. The secret never does, and {@link #toString} omits it.
 */
public final class AccessToken {
  private static final int SECRET_BYTES = 32;
  private static final int ID_LENGTH = 8;
  private static final String ID_LETTERS = "0123456789abcdefghijklmnopqrstuvwxyz";
  private static final Pattern ID = Pattern.compile("[0-9a-z]{" + ID_LENGTH + "}");
  private static final Pattern FORM =
      Pattern.compile("cad_(" + ID.pattern() + ")_[A-Za-z0-9_-]{43}");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final String id;
  private final String text;

  private AccessToken(String id, String text) {
    this.id = id;
    this.text = text;
  }

  /** Creates a random token that cannot be guessed. */
  public static AccessToken create() {
    StringBuilder id = new StringBuilder();
    for (int i = 0; i < ID_LENGTH; i++) {
      id.append(ID_LETTERS.charAt(RANDOM.nextInt(ID_LETTERS.length())));
    }
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    return new AccessToken(id.toString(), "cad_" + id + "_" + text);
  }

  /** Parses a token; empty if the text does not have the form of a cluster's token. */
  public static Optional<AccessToken> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(new AccessToken(matcher.group(1), text))
        : Optional.empty();
  }

  /** Whether a text can be the id of a token. */
  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  public String id() {
    return id;
  }

  /** Returns the token itself, which only its owner may see. */
  public String secretText() {
    return text;
  }

  /** Returns the token's SHA-256 digest, in hexadecimal. */
  public String digest() {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256")
                  .digest(text.getBytes(StandardCharsets.US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime does not support SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return "token " + id;
  }
}
