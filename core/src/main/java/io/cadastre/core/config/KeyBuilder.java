package io.cadastre.core.config;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Declares a {@link ConfigKey}. Only masters read a key unless {@link #scopes} says otherwise. */
final class KeyBuilder<T> {
  private final String name;
  private final ValueType<T> type;
  private Set<ConfigScope> scopes = Set.of(ConfigScope.MASTER);
  private boolean secret;
  private String defaultDoc;
  private Supplier<String> defaultText;
  private Optional<MachineDefault> machineDefault = Optional.empty();

  private KeyBuilder(String name, ValueType<T> type) {
    this.name = name;
    this.type = type;
  }

  static <T> KeyBuilder<T> key(String name, ValueType<T> type) {
    return new KeyBuilder<>(name, type);
  }

  KeyBuilder<T> scopes(ConfigScope... readers) {
    scopes = Set.of(readers);
    return this;
  }

  /** Hides the value in all output, because a user may have put a secret there by mistake. */
  KeyBuilder<T> secret() {
    secret = true;
    return this;
  }

  KeyBuilder<T> defaultValue(String text) {
    return computedDefault(text, () -> text);
  }

  /**
   * A default that depends on the installation or the user, and how the reference page describes
   * it.
   */
  KeyBuilder<T> computedDefault(String doc, Supplier<String> text) {
    defaultDoc = doc;
    defaultText = text;
    return this;
  }

  /** A default that follows the machine's resources. */
  KeyBuilder<T> machineDefault(MachineDefault formula) {
    machineDefault = Optional.of(formula);
    return computedDefault(
        formula.formula(), () -> formula.text(Configuration.defaults().machine()));
  }

  /** Completes the key with its description. */
  ConfigKey<T> doc(String doc) {
    Objects.requireNonNull(defaultText, () -> name + " has no default");
    return new ConfigKey<>(
        name, scopes, type, defaultText, defaultDoc, machineDefault, doc, secret);
  }
}
