package io.cadastre.core.config;

import java.util.List;

/**
 * A typed list of users who get a right. Any word is a valid name, so a remark or half of a name
 * would silently get that right. A list that could be read in several ways is therefore invalid.
 */
public final class NameList {
  private NameList() {}

  /**
   * @throws IllegalArgumentException with the remedy; the message never quotes the list
   */
  public static List<String> parse(String text) {
    String whole = WrittenText.stripped(text);
    List<String> items = TypedText.items(whole);
    // A comma is also part of an LDAP distinguished name, which has = too.
    if (TypedText.isQuoted(whole) && whole.matches("[^=]*[,;][^=]*")) {
      throw new IllegalArgumentException(
          "the quotes make one name of the whole list; quote each name by itself, or add a comma after the only name");
    } else if (TypedText.hasUnclosedQuote(whole)) {
      throw new IllegalArgumentException("a quote is not closed");
    } else if (TypedText.hasRemark(text) || items.stream().anyMatch(item -> item.startsWith("("))) {
      throw new IllegalArgumentException(
          "some text could be a comment or names; put a comment on its own line after #, and separate names with commas");
    } else if (items.stream().anyMatch(item -> TypedText.words(item).size() > 1)) {
      throw new IllegalArgumentException(
          "words without a comma between them could be one name or several; separate names with commas, and quote a name with spaces, as in \"Mary Ann\", joe");
    }
    return items.stream().map(TypedText::unquoted).filter(name -> !name.isEmpty()).toList();
  }
}
