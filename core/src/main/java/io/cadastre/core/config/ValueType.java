package io.cadastre.core.config;

import java.util.Optional;

/** How the text of a setting becomes a value. Implementations are immutable. */
public interface ValueType<T> {
  /**
   * Parses trimmed text and checks the range.
   *
   * @throws IllegalArgumentException if the text is not what {@link #expected} says; the message,
   *     if there is one, says what exactly is wrong
   */
  T parse(String text);

  /**
   * The same value in the form that every release reads; the text itself if that is one.
   *
   * @param text what {@link #parse} accepts
   */
  default String plain(String text) {
    return text;
  }

  /** The form in which {@link #parse} accepts a value that an earlier release may have stored. */
  default String fromStored(String text) {
    return text;
  }

  /**
   * Says how the text is read, if it is valid but probably not what was meant.
   *
   * @param defaultText the default of the key, as a measure of what is plausible
   */
  default Optional<String> warning(String text, String defaultText) {
    return Optional.empty();
  }

  /** Whether the text has several entries, each of which may be in quotes. */
  default boolean isList() {
    return false;
  }

  /** What a user should have written, as in "a duration from 10ms to 1m, such as 500ms". */
  String expected();

  /** Unit for the reference page, such as "duration", "bytes", "entries"; "" if there is none. */
  String unit();

  /** What is allowed, in short, for the reference page: "10ms to 1m"; "" if anything is. */
  String range();
}
