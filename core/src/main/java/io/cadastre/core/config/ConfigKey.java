package io.cadastre.core.config;

import io.cadastre.core.error.MetadataException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * One setting: its name, type, default, scopes and description. All instances are in {@link
 * ConfigKeys}.
 */
public final class ConfigKey<T> {
  private static final AtomicInteger CREATED = new AtomicInteger();

  private final int sequence = CREATED.getAndIncrement();
  private final String name;
  private final List<String> formerNames;
  private final ValueType<T> type;
  private final Supplier<String> defaultText;
  private final String defaultDoc;
  private final Optional<MachineDefault> machineDefault;
  private final Set<ConfigScope> scopes;
  private final String doc;
  private final boolean secret;

  ConfigKey(
      String name,
      List<String> formerNames,
      Set<ConfigScope> scopes,
      ValueType<T> type,
      Supplier<String> defaultText,
      String defaultDoc,
      Optional<MachineDefault> machineDefault,
      String doc,
      boolean secret) {
    this.formerNames = List.copyOf(formerNames);
    this.scopes = Set.copyOf(scopes);
    this.name = name;
    this.type = type;
    this.defaultText = defaultText;
    this.defaultDoc = defaultDoc;
    this.machineDefault = machineDefault;
    this.doc = doc;
    this.secret = secret;
  }

  public String name() {
    return name;
  }

  /** Unit of the value for people: "duration", "bytes", "entries", ...; "" if there is none. */
  public String unit() {
    return type.unit();
  }

  /** What is allowed, in short: "10ms to 1m"; "" if anything of the unit is. */
  public String range() {
    return type.range();
  }

  /** What a user should write, with the range. */
  public String expected() {
    return type.expected();
  }

  public Set<ConfigScope> scopes() {
    return scopes;
  }

  /** What it does, one or two sentences. */
  public String doc() {
    return doc;
  }

  /** Whether the value must never be shown. */
  public boolean secret() {
    return secret;
  }

  /** The default as it would be written in a file; on this machine, if it depends on that. */
  public String defaultText() {
    return defaultText.get();
  }

  /** The default as the reference page says it, such as "64MB" or "max(2, cores)". */
  public String defaultDoc() {
    return defaultDoc;
  }

  public T defaultValue() {
    return parseDefault(defaultText());
  }

  /** The formula of the default, if the default follows the machine. */
  Optional<MachineDefault> machineDefault() {
    return machineDefault;
  }

  /** The value of a default's text. */
  T parseDefault(String text) {
    // Skips the rules for typed text: the installation's directory may have any name.
    return type.parse(text);
  }

  /** The text as it may be shown: itself, or three stars if it is a secret. */
  public String shown(String text) {
    return secret && !text.isEmpty() ? "***" : text;
  }

  /**
   * Reads a value.
   *
   * @param origin where the text comes from, for the error: "conf/x.properties:12", "-D", "policy
   *     /a"
   * @throws MetadataException INVALID_ARGUMENT naming key, value, origin and what was expected
   */
  public T parse(String text, String origin) {
    return parse(text, name, origin);
  }

  /** Reads a value that was set under this name or alias, which an error then uses. */
  T parse(String text, String writtenName, String origin) {
    return WrittenText.read(type, text, writtenName, origin, secret);
  }

  /**
   * The text of a value in the shortest form that every release reads, for what outlives this
   * process; a value that is written so already stays as it is.
   *
   * @param text a value of this key
   */
  public String plain(String text) {
    return type.plain(WrittenText.value(text));
  }

  /**
   * Says how a value is read, if it is valid but probably not what was meant. An invalid value gets
   * no warning: {@link #parse} reports it.
   *
   * @param field the key or option, for the message
   */
  public Optional<String> warning(String text, String field) {
    try {
      String value = WrittenText.value(text);
      type.parse(value);
      return warningAbout(value).map(warning -> field + ": " + warning);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** As {@link #warning}, for a valid value without quotes. */
  Optional<String> warningAbout(String value) {
    return type.warning(value, defaultText());
  }

  /** The names that the key had in releases, which are aliases. */
  List<String> formerNames() {
    return formerNames;
  }

  /** Increases in declaration order within a section. */
  int sequence() {
    return sequence;
  }

  @Override
  public String toString() {
    return name;
  }
}
