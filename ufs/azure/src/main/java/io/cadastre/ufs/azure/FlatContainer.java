package io.cadastre.ufs.azure;

import static io.cadastre.core.path.NamespacePath.compareNames;

import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.azure.BlobPage.Item;
import io.cadastre.ufs.azure.BlobPage.Type;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectHead;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A container of an account without a hierarchical namespace, listed as S3 would list it.
 *
 * <ul>
 *   <li>Azure's order is that of UTF-16; see {@link Span}.
 *   <li>Hadoop marks the directory {@code a} with a blob named {@code a}, but its key is {@code
 *       a/}, after {@code a-b}. So a folder is held until the listing passes its key, and is
 *       dropped if a blob implies the directory anyway. A range that starts at {@code a-b} has not
 *       seen {@code a}, and looks it up if it passes {@code a/} without such a blob. A delimited
 *       listing does not, because its caller only wants later names.
 *   <li>The start of a listing is inclusive, and an older server ignores it. Earlier names are
 *       skipped here in any case.
 *   <li>A page may repeat the prefix with which the previous one ended.
 * </ul>
 */
final class FlatContainer extends Container {
  private static final Logger LOG = LoggerFactory.getLogger(FlatContainer.class);

  private final AtomicBoolean ignoresStart = new AtomicBoolean();

  FlatContainer(BlobService service) {
    super(service, KeyOrder.Trust.FULL);
  }

  /**
   * What a continuation token holds.
   *
   * @param from the inclusive start of Azure's listing
   * @param marker Azure's; empty for its first page
   * @param after only greater keys remain
   * @param folders the keys that are held: true for a folder, and false if there may be one
   */
  private record Position(String from, String marker, String after, Map<String, Boolean> folders) {
    static Position parse(String token) {
      List<String> parts = parts(token);
      Map<String, Boolean> folders = new HashMap<>();
      for (int i = 3; i < parts.size(); i += 2) {
        folders.put(parts.get(i), Boolean.valueOf(parts.get(i + 1)));
      }
      return new Position(parts.get(0), parts.get(1), parts.get(2), folders);
    }

    String text() {
      List<String> parts = new ArrayList<>(List.of(from, marker, after));
      folders.forEach((key, seen) -> parts.addAll(List.of(key, seen.toString())));
      return token(parts);
    }
  }

  @Override
  boolean seeks() {
    return service.options().ranges() && !ignoresStart.get();
  }

  private Position start(ListQuery query) {
    String prefix = query.prefix();
    String from = query.startAfter().startsWith(prefix) ? query.startAfter() : "";
    Map<String, Boolean> folders = new HashMap<>();
    if (query.startAfter().isEmpty() && prefix.endsWith("/") && !prefix.equals(keyOf(""))) {
      folders.put(prefix, false);
    }
    for (int i = Math.max(1, prefix.length());
        query.delimiter().isEmpty() && i < from.length();
        i++) {
      if (from.charAt(i) < '/' && from.charAt(i - 1) != '/') {
        folders.put(from.substring(0, i) + "/", false);
      }
    }
    return new Position(from, "", query.startAfter(), folders);
  }

  @Override
  public ListPage list(ListQuery query, StoreDeadline deadline) {
    Position at = query.token().isEmpty() ? start(query) : Position.parse(query.token());
    Span span = new Span(at.from(), query.prefix().length());
    // The start itself may take one place in the page.
    int size = pageSize(query) + (at.from().isEmpty() ? 0 : 1);
    BlobPage page = read(query, at.from(), at.marker(), size, deadline);
    List<Item> reached = page.items().stream().filter(item -> !span.follows(item.name())).toList();
    List<Item> inside = reached.stream().filter(item -> span.contains(item.name())).toList();
    String last = inside.isEmpty() ? at.after() : inside.get(inside.size() - 1).name();
    boolean spanEnded = page.ended() || inside.size() < reached.size();
    Optional<String> seek =
        spanEnded ? span.next() : inside.isEmpty() ? Optional.empty() : span.completeUntil(last);
    Predicate<String> passed =
        key ->
            seek.isPresent()
                ? compareNames(key, seek.get()) < 0
                : spanEnded || compareNames(key, last) <= 0;

    NavigableMap<String, ObjectStatus> keys = new TreeMap<>(NamespacePath::compareNames);
    Map<String, Boolean> folders = new HashMap<>(at.folders());
    for (Item item : inside) {
      if (!at.marker().isEmpty() && compareNames(item.name(), at.after()) < 0) {
        throw disorder(item.name(), at.after());
      }
      if (item.type() == Type.FOLDER && passed.test(item.name())) {
        folders.put(item.key(), true);
      } else if (passed.test(item.name()) && compareNames(item.name(), at.after()) > 0) {
        keys.put(item.name(), item.status());
      }
    }
    for (String key : release(folders, page, passed, deadline)) {
      boolean folded = !query.delimiter().isEmpty() && !key.equals(query.prefix());
      keys.put(key, folded ? null : new ObjectStatus(key, 0, "", null, ""));
    }
    Optional<Position> next =
        seek.map(from -> new Position(from, "", at.after(), folders))
            .or(() ->
                spanEnded
                    ? Optional.empty()
                    : Optional.of(new Position(at.from(), page.marker(), last, folders)));
    return new ListPage(
        keys.values().stream().filter(Objects::nonNull).toList(),
        keys.keySet().stream().filter(key -> keys.get(key) == null).toList(),
        next.isPresent(),
        next.map(Position::text).orElse(null));
  }

  /** Removes the folders that are settled, and returns the keys of the empty directories. */
  private List<String> release(
      Map<String, Boolean> folders,
      BlobPage page,
      Predicate<String> passed,
      StoreDeadline deadline) {
    NavigableSet<String> names = new TreeSet<>(page.items().stream().map(Item::name).toList());
    folders.keySet().removeIf(key -> Objects.toString(names.ceiling(key), "").startsWith(key));
    List<String> empty = new ArrayList<>();
    for (String key : folders.keySet().stream().filter(passed).toList()) {
      if (Boolean.FALSE.equals(folders.get(key))) {
        lookUp(key, folders, deadline);
      }
      if (folders.remove(key) != null) {
        empty.add(key);
      }
    }
    return empty;
  }

  /**
   * Settles a possible folder. Its possible siblings begin with each other, like {@code part} and
   * {@code part-1}, so one page usually settles them all.
   */
  private void lookUp(String key, Map<String, Boolean> folders, StoreDeadline deadline) {
    UnaryOperator<String> name = folder -> folder.substring(0, folder.length() - 1);
    int parentEnd = name.apply(key).lastIndexOf('/');
    List<String> siblings =
        folders.keySet().stream()
            .filter(other -> !folders.get(other))
            .map(name)
            .filter(other -> other.lastIndexOf('/') == parentEnd)
            .sorted()
            .toList();
    if (siblings.size() > 1) {
      BlobPage page =
          service.list(new ListQuery(siblings.get(0), "/", "", "", ListQuery.PAGE_KEYS), deadline);
      for (String sibling : siblings) {
        if (page.ended()
            || page.items().stream().anyMatch(item -> item.name().compareTo(sibling) >= 0)) {
          settle(
              sibling,
              page.items().stream().anyMatch(item -> item.is(sibling, Type.FOLDER)),
              folders);
        }
      }
    }
    if (Boolean.FALSE.equals(folders.get(key))) {
      settle(name.apply(key), find(name.apply(key), Type.FOLDER, deadline).isPresent(), folders);
    }
  }

  private static void settle(String name, boolean isFolder, Map<String, Boolean> folders) {
    folders.compute(name + "/", (key, possible) -> isFolder ? Boolean.TRUE : null);
  }

  private UfsException disorder(String name, String previous) {
    return new UfsException(
        UfsException.Kind.UNKNOWN,
        "The store of "
            + uriOf("")
            + " lists '"
            + name
            + "' after '"
            + previous
            + "', so its listings cannot be used. If the account has a hierarchical namespace, set "
            + AzureOptions.HIERARCHICAL
            + "=true",
        false,
        null);
  }

  /** Sends one request, and notices if the server has ignored its start. */
  private BlobPage read(
      ListQuery query, String from, String marker, int size, StoreDeadline deadline) {
    // With a delimiter, Azure supports only a start that is directly below the prefix.
    int slash = query.delimiter().isEmpty() ? -1 : from.indexOf('/', query.prefix().length());
    String start = !service.options().ranges() ? "" : slash < 0 ? from : from.substring(0, slash);
    BlobPage page =
        service.list(
            new ListQuery(query.prefix(), query.delimiter(), start, marker, size), deadline);
    if (!page.items().isEmpty()
        && page.items().get(0).name().compareTo(start) < 0
        && !ignoresStart.getAndSet(true)) {
      LOG.warn(
          "The server ignores startFrom, so each range is listed from its directory's beginning: {}",
          uriOf(""));
    }
    return page;
  }

  /** One request, without the lookups of folders. They only stand for a position here. */
  @Override
  public ListPage sample(ListQuery query, StoreDeadline deadline) {
    BlobPage page = read(query, query.startAfter(), "", pageSize(query), deadline);
    List<Item> items =
        page.items().stream()
            .filter(item -> item.name().compareTo(query.startAfter()) >= 0)
            .map(item ->
                item.type() == Type.FOLDER
                    ? new Item(item.name(), Type.BLOB, item.status(), false)
                    : item)
            .toList();
    return new BlobPage(items, page.marker()).asListed(!query.delimiter().isEmpty());
  }

  /** Uses a listing, so that a mount needs no permission to read blobs. */
  @Override
  public Optional<ObjectHead> headOf(String key, StoreDeadline deadline) {
    return find(key, Type.BLOB, deadline).map(Item::head);
  }

  /** A name is the first of all that begin with it. */
  private Optional<Item> find(String name, Type type, StoreDeadline deadline) {
    BlobPage page = BlobPage.EMPTY;
    do {
      page = service.list(new ListQuery(name, "", "", page.marker(), 1), deadline);
    } while (page.items().isEmpty() && !page.ended());
    return page.items().stream().filter(item -> item.is(name, type)).findFirst();
  }
}
