package io.cadastre.core.config;

import com.google.common.net.HostAndPort;
import io.cadastre.core.error.MetadataException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The value types that need no class of their own. */
final class ValueTypes {
  private record SimpleType<T>(
      Function<String, T> parser,
      String expected,
      String unit,
      String range,
      Function<String, Optional<String>> warner,
      boolean isList)
      implements ValueType<T> {
    SimpleType(
        Function<String, T> parser,
        String expected,
        String unit,
        String range,
        Function<String, Optional<String>> warner) {
      this(parser, expected, unit, range, warner, false);
    }

    SimpleType(Function<String, T> parser, String expected, String unit, String range) {
      this(parser, expected, unit, range, text -> Optional.empty());
    }

    @Override
    public Optional<String> warning(String text, String defaultText) {
      return warner.apply(text);
    }

    @Override
    public T parse(String text) {
      return parser.apply(text);
    }

    /** Other releases, and enumerations of the same names, know a choice as it is declared. */
    @Override
    public String plain(String text) {
      return parse(text) instanceof Enum<?> choice ? choice.name() : text;
    }
  }

  private static final Pattern URI = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+:/");
  private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:(?:[/\\\\]|$)");

  private ValueTypes() {}

  private static <T> ValueType<T> list(SimpleType<T> type) {
    return new SimpleType<>(type.parser, type.expected, type.unit, type.range, type.warner, true);
  }

  /** A whole number between two bounds, both included. */
  static ValueType<Integer> integer(int min, int max, String unit) {
    return new SimpleType<>(
        text -> {
          long value = wholeNumber(text);
          if (value < min || value > max) {
            throw new IllegalArgumentException("out of range");
          }
          return (int) value;
        },
        "a whole number from " + min + " to " + max,
        unit,
        min + " to " + max);
  }

  /** A whole number between two bounds, both included. */
  static ValueType<Long> longInteger(long min, long max, String unit) {
    return new SimpleType<>(
        text -> {
          long value = wholeNumber(text);
          if (value < min || value > max) {
            throw new IllegalArgumentException("out of range");
          }
          return value;
        },
        "a whole number from " + min + " to " + max,
        unit,
        min + " to " + max);
  }

  private static long wholeNumber(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("not a whole number", e);
    }
  }

  /** A decimal number between two bounds, both included. */
  static ValueType<Double> decimal(double min, double max, String unit) {
    return new SimpleType<>(
        text -> {
          double value;
          try {
            value = Double.parseDouble(text);
          } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a number", e);
          }
          // Written so that NaN fails too.
          if (!(value >= min && value <= max)) {
            throw new IllegalArgumentException("out of range");
          }
          return value;
        },
        "a number from " + min + " to " + max,
        unit,
        min + " to " + max);
  }

  static ValueType<Boolean> bool() {
    return new SimpleType<>(
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on", "1" -> true;
              case "false", "no", "off", "0" -> false;
              default -> throw new IllegalArgumentException();
            },
        "true or false",
        "boolean",
        "");
  }

  static <E extends Enum<E>> ValueType<E> oneOf(Class<E> choices) {
    E[] all = choices.getEnumConstants();
    String names = String.join(", ", Arrays.stream(all).map(Enum::toString).toList());
    return new SimpleType<>(
        text -> {
          for (E choice : all) {
            if (choice.name().equalsIgnoreCase(text)) {
              return choice;
            }
          }
          throw new IllegalArgumentException();
        },
        "one of " + names,
        "choice",
        names);
  }

  /** One or more of these, separated by commas. */
  static <E extends Enum<E>> ValueType<Set<E>> someOf(Class<E> choices) {
    ValueType<E> one = oneOf(choices);
    return list(
        new SimpleType<>(
            text -> {
              Set<E> chosen = EnumSet.noneOf(choices);
              for (String part : TypedText.entries(text)) {
                chosen.add(one.parse(part));
              }
              return Collections.unmodifiableSet(chosen);
            },
            one.expected().replace("one of", "one or more of"),
            "choices",
            one.range()));
  }

  /** Like {@link #someOf}, but also accepts {@code none}, {@code all}, and dashes in names. */
  static <E extends Enum<E>> ValueType<Set<E>> anyOf(Class<E> choices) {
    ValueType<Set<E>> some = someOf(choices);
    return list(
        new SimpleType<>(
            text ->
                switch (text.toLowerCase(Locale.ROOT)) {
                  case "", "none" -> Set.<E>of();
                  case "all" -> Collections.unmodifiableSet(EnumSet.allOf(choices));
                  default -> some.parse(text.replace('-', '_'));
                },
            "none, all, or " + some.expected(),
            some.unit(),
            "none, all, " + some.range()));
  }

  /** Any text, the empty one only if `emptyAllowed`. */
  static ValueType<String> string(boolean emptyAllowed, String expected) {
    return new SimpleType<>(
        text -> {
          if (text.isEmpty() && !emptyAllowed) {
            throw new IllegalArgumentException("empty");
          }
          return text;
        },
        expected,
        "text",
        "");
  }

  /**
   * One name. A list is refused. An LDAP distinguished name has commas too, but = before them.
   *
   * @param remedy what to do instead of writing a list
   */
  static ValueType<String> oneName(String expected, String remedy) {
    return new SimpleType<>(
        text -> {
          if (text.matches("[^=]*[,;].*")) {
            throw new IllegalArgumentException("this is a list; " + remedy);
          }
          return string(false, expected).parse(text);
        },
        expected,
        "text",
        "");
  }

  /** Texts separated by commas; may be none. */
  static ValueType<List<String>> strings(String expected) {
    return list(
        new SimpleType<>(
            text -> text.isBlank() ? List.of() : List.copyOf(TypedText.entries(text)),
            expected + ", separated by commas",
            "list",
            ""));
  }

  /** Users who get a right; may be none. */
  static ValueType<List<String>> userNames() {
    return list(new SimpleType<>(TypedText::names, "user names, separated by commas", "list", ""));
  }

  static ValueType<List<ImpersonationRule>> impersonationRules() {
    ValueType<List<String>> entries = strings("ENGINE=USER, ENGINE=@GROUP or ENGINE=*");
    return list(
        new SimpleType<>(
            text -> entries.parse(text).stream().map(ImpersonationRule::parse).toList(),
            entries.expected(),
            entries.unit(),
            ""));
  }

  /** A directory or file of this machine; a relative one is resolved against the working one. */
  static ValueType<Path> path() {
    return new SimpleType<>(
        text -> {
          if (text.isEmpty()) {
            throw new IllegalArgumentException("empty");
          }
          if (text.equals("~") || text.startsWith("~/")) {
            throw new IllegalArgumentException("'~' is not expanded here; write the full path");
          }
          if (URI.matcher(text).lookingAt()) {
            throw new IllegalArgumentException(
                "a URI is not a path; write only the path, such as /data");
          }
          if (text.startsWith("\\") || DRIVE.matcher(text).lookingAt()) {
            throw new IllegalArgumentException("a Windows path; masters run on Linux");
          }
          try {
            return Path.of(text).toAbsolutePath().normalize();
          } catch (InvalidPathException e) {
            throw new IllegalArgumentException("not a path: " + e.getReason(), e);
          }
        },
        "a local path",
        "path",
        "",
        UnexpandedPaths::warning);
  }

  /** The URI of a store, a {@link #path}, or nothing. */
  static ValueType<String> directoryOrUri() {
    ValueType<Path> path = path();
    Predicate<String> isPath = text -> !text.isEmpty() && !URI.matcher(text).lookingAt();
    return new SimpleType<>(
        text -> isPath.test(text) ? path.parse(text).toString() : text,
        "a directory or the URI of a store",
        "text",
        "",
        text ->
            isPath.test(text) && !text.startsWith("/")
                ? Optional.of(
                    "'"
                        + text
                        + "' is relative to the working directory, so the path is "
                        + path.parse(text)
                        + "; write the full path, which is the same for all masters and commands")
                : Optional.empty());
  }

  /** As {@link #path}; empty if there is none. */
  static ValueType<Optional<Path>> optionalPath() {
    ValueType<Path> path = path();
    return new SimpleType<>(
        text -> text.isEmpty() ? Optional.empty() : Optional.of(path.parse(text)),
        path.expected(),
        "path",
        "",
        UnexpandedPaths::warning);
  }

  /** Where a secret is. */
  static ValueType<Optional<SecretReference>> secretReference() {
    return new SimpleType<>(
        text -> text.isEmpty() ? Optional.empty() : Optional.of(SecretReference.of(text)),
        SecretReference.FORMS,
        "text",
        "");
  }

  /** A host name or address without a port. */
  static ValueType<String> host() {
    return new SimpleType<>(
        text -> {
          HostAndPort address = HostAndPort.fromString(text);
          if (address.hasPort()) {
            throw new IllegalArgumentException(
                "remove the port; ports are set in cadastre.cluster.members");
          }
          return new HostPort(address.getHost(), 1).host();
        },
        "a host name or address of this machine",
        "text",
        "");
  }

  /** One or more {@code host:port}, separated by commas, all different. */
  static ValueType<List<HostPort>> hostPorts() {
    return list(
        new SimpleType<>(
            text -> {
              List<HostPort> addresses = new ArrayList<>();
              for (String part : TypedText.entries(text)) {
                HostPort address = HostPort.parse(part);
                if (addresses.contains(address)) {
                  throw new IllegalArgumentException(address + " is listed twice");
                }
                addresses.add(address);
              }
              return List.copyOf(addresses);
            },
            "one or more host:port, separated by commas",
            "addresses",
            ""));
  }

  /** Options of a store, as a mount has them; may be empty. */
  static ValueType<Map<String, String>> options() {
    Function<String, Map<String, String>> parser =
        text -> {
          Map<String, String> options = new LinkedHashMap<>();
          for (String part : text.isBlank() ? List.<String>of() : TypedText.entries(text)) {
            int equals = part.indexOf('=');
            if (equals < 1) {
              throw new IllegalArgumentException("'" + part + "' is not NAME=VALUE");
            }
            if (options.putIfAbsent(part.substring(0, equals), part.substring(equals + 1))
                != null) {
              throw new IllegalArgumentException(part.substring(0, equals) + " is listed twice");
            }
          }
          try {
            BareNumbers.checkStoreOptions(options);
          } catch (MetadataException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
          }
          return Map.copyOf(options);
        };
    return list(new SimpleType<>(parser, "NAME=VALUE pairs, separated by commas", "options", ""));
  }

  static ValueType<ClusterMembers> clusterMembers() {
    return list(
        new SimpleType<>(
            ClusterMembers::parse,
            "NAME=HOST:RAFT:RPC:HTTP (three ports), one per master, separated by commas",
            "members",
            "1 to " + ClusterMembers.MAX_MEMBERS));
  }
}
