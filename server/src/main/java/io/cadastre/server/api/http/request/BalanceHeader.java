package io.cadastre.server.api.http.request;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header in which a client reports earlier calls for the balance, such as {@code 2=/lake/a,
 * -1=/lake/b%20c}. It travels with any request, so a malformed item is ignored and fails nothing.
 */
public final class BalanceHeader {
  public static final String NAME = "Cadastre-Saved";

  private static final Pattern ITEM = Pattern.compile("\\s*(-?[0-9]{1,6})=(\\S+)\\s*");

  private BalanceHeader() {}

  /** Passes each path and its number of saved requests to the receiver. */
  public static void read(String value, ObjLongConsumer<NamespacePath> receiver) {
    for (String text : value.split(",", -1)) {
      Matcher item = ITEM.matcher(text);
      if (item.matches()) {
        path(item.group(2)).ifPresent(path -> receiver.accept(path, Long.parseLong(item.group(1))));
      }
    }
  }

  private static Optional<NamespacePath> path(String encoded) {
    try {
      return Optional.of(NamespacePath.of(Arguments.decoded(encoded, NAME)));
    } catch (MetadataException invalid) {
      return Optional.empty();
    }
  }
}
