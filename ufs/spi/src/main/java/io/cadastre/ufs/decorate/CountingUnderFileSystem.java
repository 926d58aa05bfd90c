package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Counts the requests to a store, including failed ones. Adds no lock and no wait. */
public final class CountingUnderFileSystem extends ForwardingUnderFileSystem {
  private final LongAdder lookups = new LongAdder();
  private final LongAdder listings = new LongAdder();
  private final LongAdder flatListings = new LongAdder();
  private final LongAdder splits = new LongAdder();
  private final LongAdder pages = new LongAdder();
  private final LongAdder entries = new LongAdder();
  private final LongAdder mutations = new LongAdder();
  private final LongAdder identities = new LongAdder();

  private final Consumer<RequestCause> sent;

  public CountingUnderFileSystem(UnderFileSystem store) {
    this(store, cause -> {});
  }

  /**
   * @param sent called for each request, except for opening a listing, which its first page stands
   *     for
   */
  public CountingUnderFileSystem(UnderFileSystem store, Consumer<RequestCause> sent) {
    super(store);
    this.sent = sent;
  }

  /**
   * Requests since the store was opened.
   *
   * @param lookups calls of `status` and `isHalfRenamed`
   * @param listings listings opened
   * @param flatListings flat listings opened
   * @param splits requests for split points
   * @param pages pages requested, of both kinds of listing
   * @param entries entries in those pages, including unreadable ones
   * @param mutations attempted changes
   * @param identities requests for the root's identity
   */
  public record Counts(
      long lookups,
      long listings,
      long flatListings,
      long splits,
      long pages,
      long entries,
      long mutations,
      long identities) {

    /** The requests since an earlier snapshot. */
    public Counts since(Counts earlier) {
      return new Counts(
          lookups - earlier.lookups,
          listings - earlier.listings,
          flatListings - earlier.flatListings,
          splits - earlier.splits,
          pages - earlier.pages,
          entries - earlier.entries,
          mutations - earlier.mutations,
          identities - earlier.identities);
    }
  }

  /** The current counts. Each is exact, but they are not read atomically. */
  public Counts counts() {
    return new Counts(
        lookups.sum(),
        listings.sum(),
        flatListings.sum(),
        splits.sum(),
        pages.sum(),
        entries.sum(),
        mutations.sum(),
        identities.sum());
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    LongAdder counter =
        switch (type) {
          case IDENTITY -> identities;
          case LOOKUP, RENAME_CHECK -> lookups;
          case LISTING -> listings;
          case FLAT_LISTING -> flatListings;
          case PAGE -> pages;
          case SPLIT -> splits;
          case MUTATION -> mutations;
        };
    counter.increment();
    if (type != RequestType.LISTING && type != RequestType.FLAT_LISTING) {
      sent.accept(deadline.cause());
    }
    return request.get();
  }

  @Override
  void afterPage(int count, boolean last, StoreDeadline deadline) {
    entries.add(count);
  }
}
