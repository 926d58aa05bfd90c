package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.block.Frames;
import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.namespace.listing.StartAfter;
import io.cadastre.server.transaction.access.Caller;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves a listing as one line for each entry, or as blocks if the client asks for them. A last
 * line gives the number of entries; a response without it was truncated.
 */
final class ListResource implements Route.Resource {
  /** Selects fields like the parameter, but ignores unknown names. */
  static final String FIELDS_HEADER = "Cadastre-Fields";

  /** Like the parameter {@code prefix}, but percent-encoded. */
  private static final String PREFIX_HEADER = "Cadastre-Prefix";

  private static final Pattern NOT_ACCEPTABLE = Pattern.compile("\\s*[qQ]=0(\\.0*)?\\s*");

  private final Calls calls;

  ListResource(Calls calls) {
    this.calls = calls;
  }

  @Override
  public void answer(ApiExchange exchange) {
    ListRequest request = request(exchange);
    ListResponse.Options options =
        new ListResponse.Options(
            fields(exchange),
            acceptsBlocks(exchange.header("Accept").orElse("")),
            exchange.arguments().flag("allowNewerView"));
    Caller caller = exchange.resolveCaller(calls, ListResponse.AUDIT_NAME, request.getPath());
    new ListResponse(calls, exchange, request, caller, options).start();
  }

  /** Whether this value of Accept names the block format. A wildcard does not select it. */
  static boolean acceptsBlocks(String header) {
    for (String range : header.split(",", -1)) {
      String[] parts = range.split(";", -1);
      if (parts[0].strip().equalsIgnoreCase(Frames.MEDIA_TYPE)) {
        return Stream.of(parts).noneMatch(NOT_ACCEPTABLE.asMatchPredicate());
      }
    }
    return false;
  }

  /** The header may name fields of later releases, so only the parameter is checked. */
  private static EntryFields fields(ApiExchange exchange) {
    List<String> names = names(exchange.arguments().text("fields"));
    for (String name : names) {
      if (!EntryFields.NAMES.contains(name)) {
        throw MetadataException.invalid(
            "fields",
            "an entry has no field '"
                + name
                + "'; "
                + NearestName.of(name, EntryFields.NAMES)
                    .map(nearest -> "did you mean '" + nearest + "'?")
                    .orElse("it has " + String.join(", ", EntryFields.NAMES)));
      }
    }
    if (names.isEmpty()) {
      names = names(exchange.header(FIELDS_HEADER).orElse(""));
    }
    return names.isEmpty() ? EntryFields.ALL : EntryFields.of(names);
  }

  private static List<String> names(String text) {
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(",")).map(String::strip).filter(name -> !name.isEmpty()).toList();
  }

  private static ListRequest request(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    NamespacePath path = arguments.path("path");
    ReadFields.Level level = ReadFields.level(arguments);
    String pattern = arguments.text("pattern");
    boolean skipsRefused = arguments.flag("skipRefused");
    if (skipsRefused && pattern.isEmpty()) {
      throw MetadataException.invalid("skipRefused", "needs the parameter `pattern`");
    }
    ListRequest.Builder request =
        ListRequest.newBuilder()
            .setPath(path.toString())
            .setCaller(exchange.caller())
            .setRecursive(arguments.flag("recursive"))
            .setSync(ReadFields.longSync(exchange).toBuilder().setSkipRefused(skipsRefused))
            .setPattern(pattern)
            .setNamePrefix(prefix(exchange))
            .setLimit(arguments.count("limit").orElse(0L))
            .setReadLevel(level.level())
            .setBoundMillis(level.boundMillis())
            .setTimeoutMillis(ReadFields.timeoutMillis(arguments))
            .setAnyMaster(true);
    String start = arguments.text("startAfter");
    String after = arguments.text("after");
    if (!start.isEmpty() && !after.isEmpty()) {
      throw MetadataException.invalid("after", "cannot be combined with startAfter; remove one");
    }
    if (!start.isEmpty()) {
      request.setStartAfter(below(path, start, arguments.sentName("startAfter")));
    }
    if (!after.isEmpty()) {
      // Resume as if another master had begun the listing, and its view were gone.
      request
          .setAllowNewerView(true)
          .setResumeToken(
              ListToken.newBuilder()
                  .setPath(path.toString())
                  .setRecursive(request.getRecursive())
                  .setPattern(pattern)
                  .setUnsynced(!request.getRecursive() && pattern.isEmpty())
                  .setAfter(below(path, after, "after"))
                  .build()
                  .toByteString());
    }
    return request.build();
  }

  private static String prefix(ApiExchange exchange) {
    try {
      return exchange
          .header(PREFIX_HEADER)
          .map(text -> URLDecoder.decode(text, StandardCharsets.UTF_8))
          .orElse(exchange.arguments().text("prefix"));
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(PREFIX_HEADER, "expected percent-encoded text");
    }
  }

  /** Returns the path relative to the directory. It may be given as absolute or relative. */
  private static String below(NamespacePath directory, String after, String field) {
    return StartAfter.resolve(directory, after, field).relativeTo(directory);
  }
}
