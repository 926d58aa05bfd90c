package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A typed list of users who get a right. Any word is a valid name, so a remark or half of a name
 * would silently get that right. Ambiguous words are therefore left out. They do not make the list
 * invalid, because an upgrade must not stop a master or take the right from the other names.
 *
 * @param warning what is left out or doubtful, with the remedy; never quotes the list
 */
public record NameList(List<String> names, Optional<String> warning) {
  private static final String REMEDY =
      "; separate names with commas, and quote a name with spaces, as in \"Mary Ann\", bob";

  /** A remark, or a semicolon before several words. */
  private static final Pattern PROSE =
      Pattern.compile(
          "(?U)" + TypedText.REMARK.pattern() + "|\\s(?:\\(|-\\s)|;\\s*+[^\\s,;]++\\s++[^\\s,;]");

  private static final Pattern SPACED_SEMICOLON = Pattern.compile("(?U)\\s;(?:\\s|$)");
  private static final Pattern CAPITALIZED = Pattern.compile("\\p{Lu}.*\\p{Ll}.*");

  public static NameList parse(String text) {
    String whole = WrittenText.stripped(text);
    // A comma is also part of an LDAP distinguished name, which has = too.
    if (TypedText.isQuoted(whole) && whole.matches("[^=]*[,;][^=]*")) {
      return of(
          List.of(whole), "the quotes make one name of the whole list; quote each name by itself");
    }
    List<String> spaced = TypedText.split(text, SPACED_SEMICOLON);
    if (TypedText.hasRemark(text)
        && spaced.size() > 1
        && spaced.stream().allMatch(NameList::isOneName)) {
      return new NameList(
          TypedText.items(text).stream().map(TypedText::unquoted).toList(),
          Optional.of(
              "the words after ' ;' are read as names, not as a comment; separate names with commas"));
    }
    String listed = TypedText.before(text, PROSE);
    NameList list = ofItems(TypedText.items(listed));
    return listed.equals(text)
        ? list
        : new NameList(
            list.names,
            Optional.of(
                "text that looks like a comment is ignored; put it on its own line after #, or separate names with commas"));
  }

  private static boolean isOneName(String text) {
    return TypedText.words(text).size() <= 1
        && !TypedText.has(text, TypedText.PUNCTUATION)
        && !TypedText.hasUnclosedQuote(text);
  }

  private static NameList ofItems(List<String> items) {
    List<String> names = new ArrayList<>();
    String warning = null;
    for (String item : items) {
      List<String> words = TypedText.words(item);
      if (TypedText.hasUnclosedQuote(item)) {
        return of(names, "a quote is not closed, so the names from there on are ignored; close it");
      } else if (words.size() == 1) {
        names.add(item);
      } else if (items.size() == 1
          && words.stream().filter(CAPITALIZED.asMatchPredicate()).count() < 2) {
        names.addAll(words);
        warning = "each word is read as a separate name" + REMEDY;
      } else {
        warning =
            "words without a comma between them could be one name or several, and are ignored"
                + REMEDY;
      }
    }
    return of(names, warning);
  }

  private static NameList of(List<String> words, String warning) {
    return new NameList(
        words.stream().map(TypedText::unquoted).filter(name -> !name.isEmpty()).toList(),
        Optional.ofNullable(warning));
  }
}
