package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.cadastre.core.bucket.InvalidListingException;
import io.cadastre.core.bucket.KeyCursor;
import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.bucket.ListedPage;
import io.cadastre.core.bucket.ListedPage.Entry;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills one page from the store. The page is in key order whatever the store's own order, because
 * the cluster may serve the next one. So clients never see the store's continuation tokens.
 */
final class ForwardedPage {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedPage.class);

  /** The store requests for one page. A range of delete markers yields pages without keys. */
  private static final int MAX_REQUESTS = 200;

  private final Store store;
  private final S3Call call;
  private final ListRequest list;
  private final Target target;

  /** Whether the page may reach a directory that the caller may not list. */
  private final boolean checkRange;

  private final KeyOrder order;
  private final KeyCursor<Xml> cursor;
  private final List<Entry<Xml>> entries = new ArrayList<>();
  private int requests;

  /** Whether the store has announced more keys. An empty check of a directory does not reset it. */
  private boolean moreKeys;

  ForwardedPage(
      Store store,
      S3Call call,
      ListRequest list,
      Target target,
      KeyOrder order,
      boolean checkRange) {
    this.store = store;
    this.call = call;
    this.list = list;
    this.target = target;
    this.checkRange = checkRange;
    this.order = order;
    this.cursor = KeyCursor.of(order, list.prefix(), list.delimiter(), list.after(), list.limit());
  }

  /** Sends one request to the store. Yields false when the client has its response. */
  CompletableFuture<Boolean> next() {
    ListQuery next = cursor.query();
    Map<String, String> query = new HashMap<>(Map.of("list-type", "2", "encoding-type", "url"));
    query.put("prefix", next.prefix());
    query.put("delimiter", next.delimiter());
    query.put("max-keys", Integer.toString(next.maxKeys()));
    query.put("fetch-owner", list.fetchesOwner() ? "true" : "");
    query.put("start-after", next.startAfter());
    query.put("continuation-token", next.token());
    query.values().removeIf(String::isEmpty);
    StoreRequest request = new StoreRequest(store, call, target.mount(), query);
    return request
        .fetch()
        .thenCompose(response ->
            response.status().code() == 200
                ? request.readAll().thenCompose(body -> accept(checked(parse(body, next), next)))
                : request.relay().thenApply(relayed -> false));
  }

  /** Refuses the same incomplete pages as the masters, because a client would trust the result. */
  static ListedPage<Xml> parse(byte[] body, ListQuery query) {
    try {
      Xml page = Xml.parse(body, "ListBucketResult");
      UnaryOperator<String> decode =
          page.text("EncodingType").equals("url")
              ? text -> URLDecoder.decode(text, UTF_8)
              : text -> text;
      List<Entry<Xml>> listed = new ArrayList<>();
      for (Xml common : page.children("CommonPrefixes")) {
        listed.add(new Entry<>(decode.apply(required(common, "Prefix")), null));
      }
      for (Xml object : page.children("Contents")) {
        required(object, "Size");
        listed.add(new Entry<>(decode.apply(required(object, "Key")), object));
      }
      String declared = page.text("KeyCount").strip();
      // Some stores count only objects.
      if (!declared.isEmpty() && listed.size() < Long.parseLong(declared)) {
        throw new IllegalArgumentException(
            "it contains " + listed.size() + " entries but declares " + declared);
      }
      // Some stores normalize the prefix.
      listed.removeIf(entry -> !entry.key().startsWith(query.prefix()));
      boolean truncated = !page.text("IsTruncated").strip().equals("false");
      return new ListedPage<>(listed, truncated, page.text("NextContinuationToken"));
    } catch (S3Error | IllegalArgumentException e) {
      throw S3Error.unavailable("The store sent an invalid listing: " + e.getMessage());
    }
  }

  /** Marks a page that may lack keys as truncated, so that the cursor lists each directory. */
  private ListedPage<Xml> checked(ListedPage<Xml> page, ListQuery query) {
    boolean incomplete =
        page.entries().stream()
            .filter(entry -> entry.object() != null && entry.key().endsWith("/"))
            .anyMatch(
                entry -> order.mayHideSiblings(query, entry.key(), entry.object().text("ETag")));
    return incomplete ? new ListedPage<>(page.entries(), true, "") : page;
  }

  private static String required(Xml entry, String field) {
    String text = entry.text(field);
    if (text.isEmpty()) {
      throw new IllegalArgumentException("an entry has no " + field);
    }
    return text;
  }

  private CompletableFuture<Boolean> accept(ListedPage<Xml> page) {
    if (list.limit() == 0) {
      return respond(false);
    }
    order.learn(store.productFor(target.mount()));
    try {
      entries.addAll(cursor.accept(page));
      order.takeWarning().ifPresent(LOG::warn);
    } catch (InvalidListingException e) {
      throw S3Error.unavailable("The store " + e.getMessage());
    }
    if (entries.size() > list.limit() || cursor.ended()) {
      return respond(entries.size() > list.limit());
    }
    moreKeys = page.truncated() || (moreKeys && page.entries().isEmpty());
    boolean full = entries.size() == list.limit() && moreKeys;
    if (!full && ++requests < MAX_REQUESTS) {
      return completedFuture(true);
    }
    if (entries.isEmpty()) {
      throw S3Error.unavailable("The store's listing returns no keys, and does not end");
    }
    return respond(true);
  }

  private CompletableFuture<Boolean> respond(boolean truncated) {
    ListResult result = new ListResult(list);
    entries.stream().limit(list.limit()).forEach(result::addForwarded);
    Optional<String> last =
        truncated ? Optional.of(target.mount().relative(result.last())) : Optional.empty();
    CompletableFuture<Void> checked =
        checkRange
            ? target.cluster().checkListed(list.toQuery(target.mount()), last)
            : Async.done();
    return call.exchange()
        .onLoop(checked)
        .thenCompose(allowed -> call.exchange().respond(result.toXml(truncated)))
        .thenApply(sent -> false);
  }
}
