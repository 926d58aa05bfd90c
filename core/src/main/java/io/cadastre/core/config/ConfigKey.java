package io.cadastre.core.config;

import io.cadastre.core.error.MetadataException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * One setting: its name, type, default, scopes and description. All instances are in {@code
 * ConfigKeys}.
 */
public final class ConfigKey<T> {
  private static final AtomicInteger CREATED = new AtomicInteger();

  private final int sequence = CREATED.getAndIncrement();
  private final String name;
  private final ValueType<T> type;
  private final Supplier<String> defaultText;
  private final String defaultDoc;
  private final Optional<MachineDefault> machineDefault;
  private final Set<ConfigScope> scopes;
  private final String doc;
  private final boolean secret;

  ConfigKey(
      String name,
      Set<ConfigScope> scopes,
      ValueType<T> type,
      Supplier<String> defaultText,
      String defaultDoc,
      Optional<MachineDefault> machineDefault,
      String doc,
      boolean secret) {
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

  /** Returns the value's unit for display, such as "duration" or "bytes"; empty if it has none. */
  public String unit() {
    return type.unit();
  }

  /**
   * Returns the allowed range, such as "10ms to 1m"; empty if every value of the unit is allowed.
   */
  public String range() {
    return type.range();
  }

  /** Describes the expected form and range of a value, for error messages. */
  public String expected() {
    return type.expected();
  }

  public Set<ConfigScope> scopes() {
    return scopes;
  }

  /** Returns a description of the setting, in one or two sentences. */
  public String doc() {
    return doc;
  }

  /** Whether the value must never be shown. */
  public boolean secret() {
    return secret;
  }

  /** Returns the default as it would be written in a file. It may depend on this machine. */
  public String defaultText() {
    return defaultText.get();
  }

  /** Returns the default as the reference page shows it, such as "64MB" or "max(2, cores)". */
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

  /** Parses the text of a default. */
  T parseDefault(String text) {
    // Skips the rules for typed text: the installation's directory may have any name.
    return type.parse(text);
  }

  /** Returns the text for display, or three asterisks if it is a secret. */
  public String shown(String text) {
    return secret && !text.isEmpty() ? "***" : text;
  }

  /**
   * Parses a value.
   *
   * @param origin the source of the text, for the error, such as "conf/x.properties:12", "-D" or
   *     "policy /a"
   * @throws MetadataException INVALID_ARGUMENT, naming the key, the value, the origin and what was
   *     expected
   */
  public T parse(String text, String origin) {
    return WrittenText.read(type, text, name, origin, secret);
  }

  /**
   * Returns a value in the shortest form that every release can read, for data that outlives this
   * process. A value that already has this form is unchanged.
   *
   * @param text a value of this key
   */
  public String plain(String text) {
    return type.plain(value(text));
  }

  /**
   * Returns a policy's value in a form that {@link #parse} accepts, whichever release stored it.
   */
  public String fromStored(String text) {
    return type.fromStored(text);
  }

  /**
   * Explains how a value is interpreted, if it is valid but probably not what was meant. An invalid
   * value gets no warning: {@link #parse} reports it.
   *
   * @param field the key or option, for the message
   */
  public Optional<String> warning(String text, String field) {
    try {
      type.parse(value(text));
      return warningAbout(text).map(warning -> field + ": " + warning);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** As {@link #warning}, for a valid text. */
  Optional<String> warningAbout(String text) {
    return type.warning(value(text), defaultText());
  }

  /** The text without the blanks and quotes around it. */
  String value(String text) {
    return WrittenText.value(text, type);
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
