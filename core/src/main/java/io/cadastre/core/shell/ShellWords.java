package io.cadastre.core.shell;

import io.cadastre.core.json.HiddenCharacters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Prints a command so that it can be pasted into a shell. The result has no {@link
 * HiddenCharacters}, so making it safe for a terminal does not change it. Stateless.
 */
public final class ShellWords {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

  private ShellWords() {}

  /** Joins the words, and quotes those that a shell would split or expand. */
  public static String join(List<String> words) {
    return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
  }

  /** The text of a value, such as a path, as one word. */
  public static String quote(Object value) {
    String word = value.toString();
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    return HiddenCharacters.isIn(word) ? escaped(word) : "'" + word.replace("'", "'\\''") + "'";
  }

  /** The $'...' form of bash, ksh and zsh. Octal bytes have a fixed length, and need no locale. */
  private static String escaped(String word) {
    StringBuilder text = new StringBuilder("$'");
    for (byte next : word.getBytes(StandardCharsets.UTF_8)) {
      if (next >= ' ' && next <= '~' && next != '\'' && next != '\\') {
        text.append((char) next);
      } else {
        text.append(String.format(Locale.ROOT, "\\%03o", next & 0xff));
      }
    }
    return text.append('\'').toString();
  }
}
