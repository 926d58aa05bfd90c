package io.cadastre.server.state.mount;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.decorate.BreakerSettings;
import io.cadastre.ufs.decorate.BreakerUnderFileSystem;
import io.cadastre.ufs.decorate.CountingUnderFileSystem;
import io.cadastre.ufs.decorate.DeadlineUnderFileSystem;
import io.cadastre.ufs.decorate.MountLimits;
import io.cadastre.ufs.decorate.ObservedUnderFileSystem;
import io.cadastre.ufs.decorate.RatedUnderFileSystem;
import io.cadastre.ufs.decorate.RootGuardUnderFileSystem;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.SecretOptions;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open stores of the mount table, by mount. A store is opened on first use, and closed when its
 * mount is removed or changed. Each is wrapped in decorators. They count requests, detect a
 * replaced or vanished root before a response is trusted, release callers from a hung store at the
 * deadline by using separate threads, and stop sending requests to a store that has not responded
 * for a while. Thread-safe; opening or closing a store delays only the callers of its own mount.
 */
public final class MountedFileSystems implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MountedFileSystems.class);

  /**
   * @param threadsPerMount the limit on concurrent requests to one store, unless its mount sets one
   * @param deadline the timeout of a request that has no earlier deadline
   * @param sortMemoryBytes the memory for sorting the listings of unordered stores
   * @param spillDirectory where longer listings are sorted
   * @param breaker when to stop sending requests to a store that does not respond
   * @param maxEventSources see {@link EventSourceLimit}
   */
  public record Settings(
      int threadsPerMount,
      Duration deadline,
      long sortMemoryBytes,
      Path spillDirectory,
      BreakerSettings breaker,
      int maxEventSources) {}

  /**
   * One open store.
   *
   * @param stuck the number of abandoned requests that the store has not answered; they may still
   *     take effect
   * @param unguarded the same store without rate limit, root guard, breaker and separate threads
   * @param failures see {@link BreakerUnderFileSystem#storeFailures}
   */
  public record OpenStore(
      MountPoint mount,
      UnderFileSystem store,
      IntSupplier stuck,
      UnderFileSystem unguarded,
      LongSupplier failures) {}

  private final UnderFileSystems registry;
  private final Cache<String, StoreTraits> traits =
      Caffeine.newBuilder().maximumSize(1_000).executor(Runnable::run).build();
  private final Set<String> secretOptions;
  private final Settings settings;
  private final AtomicLong sortBytes = new AtomicLong();
  private final StoreObserver observer;
  private final BiConsumer<MountPoint, RequestCause> sent;
  private final Map<Long, Slot> slots = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** The store of one mount. Its lock is held while that store is opened or closed. */
  private static final class Slot {
    private final AtomicLong listingNanosPerKey = new AtomicLong();
    private final String path;
    private volatile OpenStore open;

    Slot(MountPoint mount) {
      path = mount.path().toString();
    }

    /** Returns null unless the store is open with the settings of this mount. */
    OpenStore openFor(MountPoint mount) {
      OpenStore known = open;
      return known != null && isSameStore(known.mount(), mount) ? known : null;
    }

    synchronized void close() {
      OpenStore known = open;
      open = null;
      if (known != null) {
        MountedFileSystems.close(known);
      }
    }
  }

  /**
   * @param observer notified of mounted stores and of each request to them
   * @param sent called for each request to the store of a mount
   */
  public MountedFileSystems(
      UnderFileSystems registry,
      Settings settings,
      StoreObserver observer,
      BiConsumer<MountPoint, RequestCause> sent) {
    this.sent = sent;
    this.registry = registry;
    this.secretOptions = registry.secretOptions();
    this.settings = settings;
    this.observer = observer;
  }

  /**
   * Returns the open store of a mount.
   *
   * @throws MetadataException STORE_UNAVAILABLE or STORE_REFUSED if it cannot be opened;
   *     MOUNT_INACTIVE if the mount is inactive
   */
  public OpenStore of(MountPoint mount) {
    if (mount.inactive()) {
      throw InactiveMounts.refused(mount);
    }
    while (true) {
      Slot slot = slots.computeIfAbsent(mount.mountId(), id -> new Slot(mount));
      OpenStore known = slot.openFor(mount);
      if (known != null) {
        return known;
      }
      synchronized (slot) {
        // The slot may have been removed while this thread waited for it.
        if (slots.get(mount.mountId()) == slot) {
          return open(slot, mount);
        }
      }
    }
  }

  private OpenStore open(Slot slot, MountPoint mount) {
    if (closed) {
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
    }
    if (slot.openFor(mount) == null) {
      slot.close();
      slot.open = wrapped(mount);
    }
    return slot.open;
  }

  private OpenStore wrapped(MountPoint mount) {
    MountLimits limits = MountLimits.of(resolve(mount.options()));
    UnderFileSystem unguarded =
        new ObservedUnderFileSystem(
            openCounted(mount.storeUri(), mount.options(), cause -> sent.accept(mount, cause)),
            observer);
    UnderFileSystem store = unguarded;
    if (limits.requestsPerSecond().isPresent()) {
      store =
          new RatedUnderFileSystem(
              store,
              limits.requestsPerSecond().getAsInt(),
              observer.waits(mount.path().toString()));
    }
    DeadlineUnderFileSystem cutOff =
        new DeadlineUnderFileSystem(
            new RootGuardUnderFileSystem(store, mount.rootIdentity()),
            limits.concurrency().orElse(settings.threadsPerMount()));
    BreakerUnderFileSystem guarded =
        new BreakerUnderFileSystem(
            cutOff,
            settings.breaker(),
            TimeSource.system(),
            observer.breaker(mount.path().toString()));
    observer.opened(
        mount.path().toString(),
        new StoreObserver.State(
            guarded::isOpen, cutOff::stuckRequests, guarded::requests, guarded.prices()));
    return new OpenStore(mount, guarded, cutOff::stuckRequests, unguarded, guarded::storeFailures);
  }

  /** The time for each key of a recent listing, which syncs measure; 0 until one has. */
  public AtomicLong listingNanosPerKey(MountPoint mount) {
    Slot slot = slots.get(mount.mountId());
    return slot == null ? new AtomicLong() : slot.listingNanosPerKey;
  }

  /** Rises when a request fails in a way that may concern the whole store. Opens no store. */
  public long failures(MountPoint mount) {
    Slot slot = slots.get(mount.mountId());
    OpenStore open = slot == null ? null : slot.open;
    return open == null ? 0 : open.failures().getAsLong();
  }

  /**
   * Opens the event source of a mount, if its options configure one. The caller must close it.
   *
   * @throws MetadataException as {@link #of}
   */
  public Optional<StoreEvents> openEvents(MountPoint mount) {
    return openEvents(mount.storeUri(), mount.options());
  }

  /** The limit on the concurrent requests to a mount's store. Opens no store. */
  public int concurrency(MountPoint mount) {
    return limits(mount).concurrency().orElse(settings.threadsPerMount());
  }

  /** The limits in a mount's options. Opens no store, and reads no secret. */
  public MountLimits limits(MountPoint mount) {
    Set<String> names = Set.of(UfsSettings.REQUESTS_CONCURRENCY, UfsSettings.REQUESTS_PER_SECOND);
    return MountLimits.of(
        resolve(mount.options().stream().filter(one -> names.contains(one.name())).toList()));
  }

  /** See {@link SecretOptions#check(String, String, Set)}. */
  public void checkSecret(String name, String value) {
    SecretOptions.check(name, value, secretOptions);
  }

  /** Counts a request that was not sent through a mount's own client. */
  public void countSent(MountPoint mount, RequestCause cause) {
    sent.accept(mount, cause);
  }

  public int maxEventSources() {
    return settings.maxEventSources();
  }

  Optional<StoreEvents> openEvents(String uri, List<MountOption> options) {
    try {
      return registry.openEvents(uri, settings(resolve(options)));
    } catch (MetadataException e) {
      throw SecretOptions.explained(e, options);
    }
  }

  /**
   * Checks that a new mount's event source is readable, if its options configure one.
   *
   * @throws io.cadastre.ufs.spi.UfsException if it is not
   * @throws MetadataException if the secrets of its webhook have a problem
   */
  public void checkEvents(String uri, List<MountOption> options, StoreDeadline deadline) {
    try {
      WebhookSecrets.read(options).check();
    } catch (MetadataException e) {
      throw SecretOptions.explained(e, options);
    }
    openEvents(uri, options)
        .ifPresent(events -> {
          try (events) {
            events.check(deadline);
          }
        });
  }

  /** A run in which each check has the deadline of a store request. */
  public CheckRun newCheck(CheckRun.Request request, Duration total) {
    return new CheckRun(request, settings.deadline(), total, InstantSource.system());
  }

  /**
   * Checks a store with a client of its own. Invalid options are a finding too. Blocks.
   *
   * @param mount the one that is checked, unless the store is not mounted yet
   */
  public void check(
      String uri, List<MountOption> options, Optional<MountPoint> mount, CheckRun run) {
    AtomicReference<UfsSettings> valid = new AtomicReference<>();
    boolean opens =
        run.require(
            "options",
            deadline -> {
              openUnmounted(uri, options, Optional.empty()).close();
              valid.set(settings(resolve(options)));
              return Finding.ok("The options are valid, and this master can read their secrets");
            });
    if (opens && options.stream().anyMatch(WebhookSecrets::isOption)) {
      run.check(
          "webhook",
          deadline -> {
            WebhookSecrets.read(options).check();
            return Finding.ok("This master can read the webhook's secrets, and all are valid");
          });
    }
    if (opens) {
      registry.check(uri, valid.get().withSent(ofCommand(mount)), run);
    }
  }

  private Consumer<RequestCause> ofCommand(Optional<MountPoint> mount) {
    return unused -> mount.ifPresent(counted -> sent.accept(counted, RequestCause.COMMAND));
  }

  /** See {@link UnderFileSystems#accessPolicy}. The secrets need not exist yet. */
  public Optional<String> accessPolicy(String uri, List<MountOption> options, boolean writable) {
    List<MountOption> open =
        options.stream()
            .filter(option ->
                !SecretOptions.isSecret(option.name()) && !secretOptions.contains(option.name()))
            .toList();
    return registry.accessPolicy(uri, settings(resolve(open)), writable);
  }

  /** Whether two states of the mount table have one mount with the same settings. */
  public static boolean isSameStore(MountPoint one, MountPoint other) {
    return one.mountId() == other.mountId()
        && one.storeUri().equals(other.storeUri())
        && one.options().equals(other.options())
        && one.rootIdentity().equals(other.rootIdentity());
  }

  /** False once a store is closed, which any change of its mount's settings causes. */
  public boolean isOpen(OpenStore store) {
    Slot slot = slots.get(store.mount().mountId());
    return slot != null && store.equals(slot.open);
  }

  /**
   * Opens a store with options that no mount has yet, with deadlines but without a root guard. The
   * caller must close it.
   *
   * @param mount whose balance counts the requests
   */
  public UnderFileSystem openUnmounted(
      String uri, List<MountOption> options, Optional<MountPoint> mount) {
    MountLimits.of(resolve(options));
    return new DeadlineUnderFileSystem(openCounted(uri, options, ofCommand(mount)), 2);
  }

  /**
   * The store of an inactive mount, for a restore that checks which files the store still has. The
   * caller only reads it, and closes it.
   */
  public UnderFileSystem openInactive(MountPoint mount) {
    return new RootGuardUnderFileSystem(
        openUnmounted(mount.storeUri(), mount.options(), Optional.of(mount)), mount.rootIdentity());
  }

  private UnderFileSystem openCounted(
      String uri, List<MountOption> options, Consumer<RequestCause> listener) {
    return SecretOptions.areInFiles(ofStore(options), secretOptions)
        ? RekeyedStore.open(
            () -> resolve(options), resolved -> openCounted(uri, options, resolved, listener))
        : openCounted(uri, options, resolve(options), listener);
  }

  /** For a store that does not count its own requests, each call counts as one. */
  private UnderFileSystem openCounted(
      String uri,
      List<MountOption> options,
      Map<String, String> resolved,
      Consumer<RequestCause> listener) {
    try {
      UnderFileSystem store = registry.open(uri, settings(resolved).withSent(listener));
      return store.requests() == StoreRequests.NONE
          ? new CountingUnderFileSystem(store, listener)
          : store;
    } catch (MetadataException e) {
      throw SecretOptions.explained(e, options);
    }
  }

  /** A store learns whether a webhook is set, but does not depend on the webhook's secrets. */
  private Map<String, String> resolve(List<MountOption> options) {
    Map<String, String> resolved =
        new HashMap<>(SecretOptions.resolve(ofStore(options), secretOptions));
    options.stream()
        .filter(WebhookSecrets::isOption)
        .forEach(option -> resolved.put(option.name(), SecretOptions.HIDDEN));
    return resolved;
  }

  private static List<MountOption> ofStore(List<MountOption> options) {
    return options.stream().filter(option -> !WebhookSecrets.isOption(option)).toList();
  }

  /** The memory in which all stores are sorting listings. */
  public long sortBytes() {
    return sortBytes.get();
  }

  private UfsSettings settings(Map<String, String> resolved) {
    return UfsSettings.of(MountLimits.others(resolved))
        .withListingSortMemoryBytes(settings.sortMemoryBytes())
        .withSharedSortBytes(sortBytes)
        .withSpillDirectory(settings.spillDirectory());
  }

  /**
   * Returns the place of a store's root, under the name that its mount gives it, or else its own.
   *
   * @param store may be wrapped
   * @throws io.cadastre.ufs.spi.UfsException if the store cannot determine it
   */
  public static StorePlace place(
      UnderFileSystem store, List<MountOption> options, StoreDeadline deadline) {
    return store.place(deadline).named(SecretOptions.resolve(ofStore(options)));
  }

  /**
   * Returns the canonical form of a store URI, for comparisons. May contact the store's machine.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public UfsLocation canonical(String uri) {
    return registry.canonical(uri);
  }

  /** See {@link UnderFileSystems#traits}. Opens no store, so any master may call it. */
  public StoreTraits traits(String uri) {
    return traits.get(uri, registry::traits);
  }

  /** The page size of a mount's store, for statistics. A missing plug-in fails no read. */
  public int pageEntries(MountPoint mount) {
    try {
      return traits(mount.storeUri()).pageEntries();
    } catch (MetadataException e) {
      return StoreTraits.USUAL_PAGE_ENTRIES;
    }
  }

  /** See {@link UnderFileSystems#contentOf}. Opens no store, so any master may call it. */
  Optional<String> contentOf(MountPoint mount, String fingerprint) {
    return registry.contentOf(mount.storeUri(), fingerprint);
  }

  /** The deadline of a store request for a caller with the given deadline. */
  public StoreDeadline deadline(long callerDeadlineNanos) {
    return StoreDeadline.after(settings.deadline())
        .orEarlier(new StoreDeadline(callerDeadlineNanos));
  }

  /** The deadline of a store request without a caller. */
  public StoreDeadline deadline() {
    return StoreDeadline.after(settings.deadline());
  }

  /** Closes stores whose mounts are gone. */
  public void retain(MountTable mounts) {
    slots.forEach((id, slot) -> {
      if (mounts.byId(id).isEmpty() && slots.remove(id, slot)) {
        slot.close();
        // A new mount at that path may already have taken over the metrics.
        if (slots.values().stream().noneMatch(other -> other.path.equals(slot.path))) {
          observer.closed(slot.path);
        }
      }
    });
  }

  private static void close(OpenStore store) {
    try {
      store.store().close();
    } catch (RuntimeException e) {
      LOG.warn("Cannot close the store {} cleanly", store.mount().storeUri(), e);
    }
  }

  @Override
  public void close() {
    closed = true;
    slots.values().forEach(Slot::close);
  }
}
