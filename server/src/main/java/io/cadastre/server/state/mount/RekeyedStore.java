package io.cadastre.server.state.mount;

import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store whose secrets may change while it is open, as temporary keys and rotated ones do. They
 * are read again every now and then, and when the store denies a request; if they differ, the store
 * is opened anew with them, and what was denied is asked once more: it has changed nothing. The
 * store before is closed when nobody uses it any more. Thread-safe.
 *
 * <p>All requests are treated alike, so this stands behind the interface as a {@link Proxy}.
 */
final class RekeyedStore implements InvocationHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RekeyedStore.class);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<Map<String, String>> secrets;
  private final Function<Map<String, String>, UnderFileSystem> opener;
  private Opened current;
  private StoreRequests ofClosed = StoreRequests.NONE;
  private boolean closed;
  private long lookedNanos = System.nanoTime();

  /** A store with the options it was opened with. Guarded by the one it belongs to. */
  private static final class Opened {
    private final Map<String, String> options;
    private final UnderFileSystem store;
    private int users;

    private Opened(Map<String, String> options, UnderFileSystem store) {
      this.options = options;
      this.store = store;
    }
  }

  private RekeyedStore(
      Supplier<Map<String, String>> secrets,
      Function<Map<String, String>, UnderFileSystem> opener) {
    this.secrets = secrets;
    this.opener = opener;
    this.current = opened(secrets.get());
  }

  /**
   * Opens a store.
   *
   * @param options reads all options, secrets included
   * @throws MetadataException of either
   */
  static UnderFileSystem open(
      Supplier<Map<String, String>> options,
      Function<Map<String, String>, UnderFileSystem> opener) {
    return (UnderFileSystem) proxy(UnderFileSystem.class, new RekeyedStore(options, opener));
  }

  private Opened opened(Map<String, String> options) {
    return new Opened(options, opener.apply(options));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "close" -> close();
      case "requests" -> requests();
      case "list", "listFlat" -> proxy(method.getReturnType(), new Pages(method, arguments));
      case "impersonating" -> impersonating((String) arguments[0]);
      default -> call(UnaryOperator.identity(), method, arguments);
    };
  }

  /** Each request uses the view of the store that is open at that time. */
  private Object impersonating(String user) {
    return proxy(
        UnderFileSystem.class,
        (view, method, arguments) ->
            switch (method.getName()) {
              case "close", "requests", "list", "listFlat", "impersonating" ->
                  invoke(view, method, arguments);
              default -> call(store -> store.impersonating(user), method, arguments);
            });
  }

  private static Object proxy(Class<?> type, InvocationHandler handler) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private Object call(UnaryOperator<UnderFileSystem> view, Method method, Object[] arguments)
      throws Throwable {
    Opened used = take();
    try {
      Object answer = ask(view.apply(used.store), method, arguments);
      boolean denied = answer instanceof StoreLookup.Unknown unknown && isDenied(unknown.cause());
      if (!denied || !renewed(used)) {
        return answer;
      }
    } catch (UfsException e) {
      if (!isDenied(e) || !renewed(used)) {
        throw e;
      }
    } finally {
      release(used);
    }
    Opened next = take();
    try {
      return ask(view.apply(next.store), method, arguments);
    } finally {
      release(next);
    }
  }

  private static Object ask(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static boolean isDenied(UfsException failure) {
    return failure.kind() == UfsException.Kind.DENIED;
  }

  private synchronized Opened take() {
    if (System.nanoTime() - lookedNanos > LOOK_NANOS) {
      renewed(current);
    }
    current.users++;
    return current;
  }

  private synchronized void release(Opened used) {
    used.users--;
    if (used != current && used.users == 0) {
      retire(used);
    }
  }

  /** Whether a store with other secrets than these is open now. */
  private synchronized boolean renewed(Opened used) {
    if (used != current || closed) {
      return !closed;
    }
    lookedNanos = System.nanoTime();
    try {
      Map<String, String> options = secrets.get();
      if (options.equals(used.options)) {
        return false;
      }
      current = opened(options);
    } catch (MetadataException e) {
      // A file that is being replaced; the old secret may do until then.
      LOG.warn("Cannot reload the secrets of {}: {}", used.store.uriOf(""), e.getMessage());
      return false;
    }
    LOG.info("The secrets of {} have changed; reopened the store", used.store.uriOf(""));
    if (used.users == 0) {
      retire(used);
    }
    return true;
  }

  private void retire(Opened old) {
    ofClosed = sum(ofClosed, old.store.requests());
    old.store.close();
  }

  private static StoreRequests sum(StoreRequests one, StoreRequests other) {
    Map<StoreRequests.Kind, Long> sum = new EnumMap<>(StoreRequests.Kind.class);
    for (StoreRequests.Kind kind : StoreRequests.Kind.values()) {
      sum.put(kind, one.of(kind) + other.of(kind));
    }
    return new StoreRequests(sum);
  }

  private synchronized StoreRequests requests() {
    return sum(ofClosed, current.store.requests());
  }

  /** Those that are used by others than the current one are closed by their last users. */
  private synchronized Void close() {
    closed = true;
    current.store.close();
    return null;
  }

  /** A listing; goes on behind the last entry that it gave, by the store that is open then. */
  private final class Pages implements InvocationHandler {
    /** Of the argument from which on is listed, for either kind of listing. */
    private static final int START_AFTER = 1;

    private final Method opener;
    private final Object[] arguments;
    private Opened used;
    private Object listing;

    private Pages(Method opener, Object[] arguments) throws Throwable {
      this.opener = opener;
      this.arguments = arguments.clone();
      begin();
    }

    private void begin() throws Throwable {
      listing = null;
      used = take();
      try {
        listing = ask(used.store, opener, arguments);
      } finally {
        if (listing == null) {
          end();
        }
      }
    }

    private void end() throws Throwable {
      if (used != null) {
        Opened last = used;
        used = null;
        release(last);
      }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] given) throws Throwable {
      if (method.getName().equals("close")) {
        ask(listing, method, given);
        end();
        return null;
      }
      Object page;
      try {
        page = ask(listing, method, given);
      } catch (UfsException e) {
        if (!isDenied(e) || used == null || !renewed(used)) {
          throw e;
        }
        end();
        arguments[arguments.length - 1] = given[0];
        begin();
        page = ask(listing, method, given);
      }
      remember(page);
      return page;
    }

    private void remember(Object page) {
      if (page instanceof UfsListing.Page names && !names.entries().isEmpty()) {
        arguments[START_AFTER] = names.entries().get(names.entries().size() - 1).name();
      } else if (page instanceof UfsFlatListing.Page keys && !keys.entries().isEmpty()) {
        arguments[START_AFTER] = keys.entries().get(keys.entries().size() - 1).key();
      }
    }
  }
}
