package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.EventBarrier;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Does for events what {@link ContextLoaderUnderFileSystem} does for mounts. */
public final class ContextLoaderEvents implements StoreEvents {
  private final StoreEvents events;
  private final ClassLoader loader;

  /**
   * Wraps the events of a store.
   *
   * @param loader of the store's classes
   */
  public ContextLoaderEvents(StoreEvents events, ClassLoader loader) {
    this.events = events;
    this.loader = loader;
  }

  @Override
  public String name() {
    return ContextLoader.within(loader, events::name);
  }

  @Override
  public void check(StoreDeadline deadline) {
    ContextLoader.within(loader, () -> events.check(deadline));
  }

  @Override
  public Batch next(String position, int most, StoreDeadline deadline) {
    return ContextLoader.within(loader, () -> events.next(position, most, deadline));
  }

  @Override
  public void taken(Batch batch, StoreDeadline deadline) {
    ContextLoader.within(loader, () -> events.taken(batch, deadline));
  }

  @Override
  public Optional<String> warning() {
    return ContextLoader.within(loader, events::warning);
  }

  @Override
  public OptionalLong backlog() {
    return ContextLoader.within(loader, events::backlog);
  }

  @Override
  public Optional<EventBarrier> barrier() {
    return events.barrier().map(own -> new Barrier(own, loader));
  }

  private record Barrier(EventBarrier own, ClassLoader loader) implements EventBarrier {
    @Override
    public long newest() {
      return ContextLoader.within(loader, own::newest);
    }

    @Override
    public CompletableFuture<Boolean> reach(long position, Duration timeout) {
      return own.reach(position, timeout);
    }

    @Override
    public Optional<List<String>> unreported(String path, int max) {
      return own.unreported(path, max);
    }
  }

  @Override
  public boolean hasMore() {
    return events.hasMore();
  }

  @Override
  public CompletableFuture<Void> push(String notification) {
    return ContextLoader.within(loader, () -> events.push(notification));
  }

  @Override
  public List<Change> parse(String notification) {
    return ContextLoader.within(loader, () -> events.parse(notification));
  }

  @Override
  public void ignore(Predicate<String> names) {
    events.ignore(names);
  }

  @Override
  public void close() {
    ContextLoader.within(loader, events::close);
  }
}
