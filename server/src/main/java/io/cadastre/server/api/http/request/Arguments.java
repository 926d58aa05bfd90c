package io.cadastre.server.api.http.request;

import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.version.Build;
import io.cadastre.core.version.Releases;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The fields of a request, by their current names. An omitted value is empty, false or absent. An
 * invalid value fails with INVALID_ARGUMENT, which names the field as the client did.
 */
public final class Arguments {
  /**
   * Every route takes this field. It is not a header, because older masters refuse only an unknown
   * field.
   */
  private static final String CLIENT_VERSION = "clientVersion";

  private static final long NEVER = -1;
  private static final char REPLACEMENT_CHARACTER = 0xfffd;

  /** In octal: a directory's or a file's, where nobody has more rights than the owner. */
  private static final Pattern USUAL_MODE =
      Pattern.compile(
          "[1-7]?(7(7[7510]|5[510]|1[10]|00)|5(5[510]|1[10]|00)|6(6[640]|4[40]|00)|4(4[40]|00))");

  /** Both by the current name of the field. */
  private final Map<String, Object> values = new HashMap<>();

  private final Map<String, String> sentNames = new HashMap<>();

  private Consumer<String> warnings = warning -> {};

  /**
   * @throws MetadataException INVALID_ARGUMENT if a field is unknown, missing, or given twice, or
   *     if the client is newer than this master
   */
  private Arguments(Route route, Map<String, Object> sent) {
    Object client = sent.remove(CLIENT_VERSION);
    if (client != null && !client.equals(Build.VERSION)) {
      checkClient(client.toString());
    }
    sent.forEach((name, value) -> {
      String current = field(route, name).orElseThrow(() -> unknown(route, name)).name();
      String other = sentNames.put(current, name);
      if (other != null) {
        throw MetadataException.invalid(name, "is the same field as " + other + "; remove one");
      }
      values.put(current, value);
    });
    for (Field field : route.fields()) {
      if (field.required() && values.getOrDefault(field.name(), "").equals("")) {
        throw new MetadataException(
                field.type() == Field.Type.PATH
                    ? ErrorCode.INVALID_PATH
                    : ErrorCode.INVALID_ARGUMENT,
                field.name() + " is missing: " + field.description())
            .with("field", field.name());
      }
    }
  }

  private static void checkClient(String version) {
    if (!Releases.isVersion(version)) {
      throw MetadataException.invalid(CLIENT_VERSION, "expected a version, such as 1.2.3");
    }
    if (Releases.isOlder(Build.VERSION, version)) {
      throw MetadataException.invalid(
          CLIENT_VERSION,
          "this master runs the older release " + Build.VERSION + "; upgrade all masters first");
    }
  }

  private static Optional<Field> field(Route route, String name) {
    for (Field field : route.fields()) {
      if (field.name().equals(name) || field.aliases().contains(name)) {
        return Optional.of(field);
      }
    }
    return Optional.empty();
  }

  private static MetadataException unknown(Route route, String name) {
    List<String> known = route.fields().stream().map(Field::name).toList();
    List<String> accepted = new ArrayList<>(known);
    route.fields().forEach(field -> accepted.addAll(field.aliases()));
    String fields = known.isEmpty() ? "none" : String.join(", ", new TreeSet<>(known));
    return MetadataException.invalid(
        name,
        route.path()
            + " has no such field; "
            + NearestName.of(name, accepted)
                .flatMap(nearest -> field(route, nearest))
                .map(nearest -> "did you mean '" + nearest.name() + "'?")
                .orElse("it takes " + fields));
  }

  /**
   * Parses a query.
   *
   * @param raw as it was sent
   */
  public static Arguments ofQuery(Route route, String raw) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (String pair : raw.split("&")) {
      if (!pair.isEmpty()) {
        int equals = pair.indexOf('=');
        String name = decoded(equals < 0 ? pair : pair.substring(0, equals), "the query");
        Object value = equals < 0 ? Boolean.TRUE : decoded(pair.substring(equals + 1), name);
        if (values.put(name, value) != null) {
          throw MetadataException.invalid(name, "is given twice");
        }
      }
    }
    return new Arguments(route, values);
  }

  /** Parses a JSON body. */
  public static Arguments ofBody(Route route, byte[] body) {
    String text = utf8(body, body.length, "the body");
    try {
      Object value = text.isBlank() ? Map.of() : JsonReader.read(text);
      if (value instanceof Map<?, ?> members) {
        Map<String, Object> values = new LinkedHashMap<>();
        members.forEach((name, member) -> {
          if (member != null) {
            values.put((String) name, member);
          }
        });
        return new Arguments(route, values);
      }
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid("body", e.getMessage());
    }
    throw MetadataException.invalid("body", "expected a JSON object, such as {\"path\":\"/data\"}");
  }

  public static String decoded(String text, String field) {
    // Each byte that was not escaped has become one character.
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    int size = 0;
    int at = 0;
    while (at < bytes.length) {
      if (bytes[at] == '%') {
        bytes[size++] = hexadecimal(bytes, at + 1, field);
        at += 3;
      } else {
        bytes[size++] = bytes[at] == '+' ? (byte) ' ' : bytes[at];
        at++;
      }
    }
    return utf8(bytes, size, field);
  }

  private static byte hexadecimal(byte[] bytes, int at, String field) {
    int high = at + 1 < bytes.length ? Character.digit(bytes[at], 16) : -1;
    int low = at + 1 < bytes.length ? Character.digit(bytes[at + 1], 16) : -1;
    if (high < 0 || low < 0) {
      throw MetadataException.invalid(field, "% must be followed by two hexadecimal digits");
    }
    return (byte) (high << 4 | low);
  }

  private static String utf8(byte[] bytes, int size, String field) {
    return utf8(bytes, size).orElseThrow(() -> MetadataException.invalid(field, "is not UTF-8"));
  }

  /** Empty if the bytes are not UTF-8. */
  static Optional<String> utf8(byte[] bytes, int size) {
    // Much faster than a decoder, but it puts the replacement character in place of an error.
    String text = new String(bytes, 0, size, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT_CHARACTER) < 0) {
      return Optional.of(text);
    }
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, 0, size)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  /** The name or alias under which the client sent a field, for an error. */
  public String sentName(String name) {
    return sentNames.getOrDefault(name, name);
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Empty if it is not given. */
  public String text(String name) {
    Object value = values.get(name);
    if (value instanceof Map || value instanceof List) {
      throw MetadataException.invalid(name, "expected a string");
    }
    return value == null ? "" : value.toString();
  }

  /** The root if it is not given. */
  public NamespacePath path(String name) {
    String text = text(name);
    return text.isEmpty() ? NamespacePath.ROOT : NamespacePath.of(text);
  }

  public boolean flag(String name) {
    return flag(sentName(name), text(name));
  }

  static boolean flag(String name, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "1", "yes" -> true;
      case "", "false", "0", "no" -> false;
      default -> throw MetadataException.invalid(name, "expected true or false");
    };
  }

  public Optional<Long> number(String name) {
    String text = text(name);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Long.valueOf(text));
    } catch (NumberFormatException e) {
      throw MetadataException.invalid(name, "expected a whole number, got '" + text + "'");
    }
  }

  /** A number that must not be negative. */
  public Optional<Long> count(String name) {
    Optional<Long> number = number(name);
    if (number.isPresent() && number.get() < 0) {
      throw MetadataException.invalid(name, "expected 0 or more, got " + number.get());
    }
    return number;
  }

  /** Permission bits; octal digits, as JSON shows them. */
  public Optional<Integer> mode(String name) {
    String text = text(name);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (!text.matches("0*[0-7]{1,4}")) {
      throw MetadataException.invalid(
          name, "expected octal digits such as 0755, got '" + text + "'");
    }
    if (values.get(name) instanceof Long number && isUsualMode(number)) {
      throw MetadataException.invalid(
          name,
          String.format(
              Locale.ROOT,
              "the number %d is ambiguous; send the string \"0%o\" if your program wrote 0o%o, or \"0%d\" for these octal digits",
              number,
              number,
              number,
              number));
    }
    return Optional.of(Integer.parseInt(text, 8));
  }

  /**
   * Whether these bits are a mode that programs commonly write. JSON has no octal literal, so 0o777
   * arrives as 511 and 0o644 as 420, which must not be read as octal digits. No usual mode that is
   * written as digits, such as 755 or 440, has such a value.
   */
  private static boolean isUsualMode(long bits) {
    return USUAL_MODE.matcher(Long.toOctalString(bits)).matches();
  }

  /** Sets the receiver of the warnings about values that are valid, but probably not as meant. */
  void onWarning(Consumer<String> receiver) {
    warnings = receiver;
  }

  public void warn(String warning) {
    warnings.accept(warning);
  }

  /** In milliseconds; -1 is never. */
  public Optional<Long> millis(String name) {
    return millis(sentName(name), text(name));
  }

  /** As above, for the value of a field or a header. */
  public Optional<Long> millis(String name, String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    BareNumbers.durationWarning(text, name, BareNumbers.USUAL_TIMEOUT).ifPresent(this::warn);
    return Optional.of(
        text.equals("-1") || text.equals("never")
            ? NEVER
            : DurationType.readOrMillis(text, name).toMillis());
  }

  /** The warning about a duration that is usually much longer than a timeout, if it has no unit. */
  public Optional<String> bareNumberWarning(String name, Duration usual) {
    return BareNumbers.durationWarning(text(name), sentName(name), usual);
  }

  /** An object whose values are strings. */
  public Map<String, String> map(String name) {
    Object value = values.getOrDefault(name, Map.of());
    Map<String, String> map = new TreeMap<>();
    if (!(value instanceof Map<?, ?> members)) {
      throw MetadataException.invalid(name, "expected an object whose values are strings");
    }
    members.forEach((key, member) -> map.put((String) key, element(name, member)));
    return map;
  }

  /** A single string is a list of one. */
  public List<String> list(String name) {
    Object value = values.get(name);
    List<String> list = new ArrayList<>();
    if (value instanceof List<?> elements) {
      elements.forEach(element -> list.add(element(name, element)));
    } else if (value != null) {
      list.add(text(name));
    }
    return list;
  }

  private static String element(String name, Object element) {
    if (element == null || element instanceof Map || element instanceof List) {
      throw MetadataException.invalid(name, "expected only strings in it");
    }
    return element.toString();
  }
}
