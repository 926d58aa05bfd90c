package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The base class of the store decorators. It passes each request through {@link #around}, where a
 * decorator adds its behavior. It forwards all other methods directly, including {@link #place} and
 * {@link #checkMount}.
 */
abstract class ForwardingUnderFileSystem implements UnderFileSystem {
  final UnderFileSystem store;

  ForwardingUnderFileSystem(UnderFileSystem store) {
    this.store = Objects.requireNonNull(store, "store");
  }

  /**
   * Runs one request. The decorator calls `request` at most once, or throws a {@link UfsException}.
   *
   * @param operation the name of the request in metrics
   */
  abstract <T> T around(
      RequestType type, String operation, StoreDeadline deadline, Supplier<T> request);

  /**
   * Called with each page that was read, before the caller gets it. An exception fails the page.
   *
   * @param entries includes the unreadable ones
   */
  void afterPage(int entries, boolean last, StoreDeadline deadline) {}

  @Override
  public String rootIdentity(StoreDeadline deadline) {
    return around(
        RequestType.IDENTITY, "root_identity", deadline, () -> store.rootIdentity(deadline));
  }

  @Override
  public StoreLookup status(String path, StoreDeadline deadline) {
    try {
      return around(RequestType.LOOKUP, "status", deadline, () -> store.status(path, deadline));
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  @Override
  public StoreLookup fileStatus(String path, StoreDeadline deadline) {
    try {
      return around(RequestType.LOOKUP, "status", deadline, () -> store.fileStatus(path, deadline));
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  @Override
  public boolean isOpenForWriting(String path, StoreDeadline deadline) {
    return around(
        RequestType.LOOKUP, "status", deadline, () -> store.isOpenForWriting(path, deadline));
  }

  @Override
  public Map<String, UfsStatus> statuses(List<String> paths, StoreDeadline deadline) {
    return supportsBatches()
        ? around(RequestType.LOOKUP, "status", deadline, () -> store.statuses(paths, deadline))
        : UnderFileSystem.super.statuses(paths, deadline);
  }

  @Override
  public final UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    return list(path, startAfter, null, deadline);
  }

  @Override
  public UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsListing listing =
        around(
            RequestType.LISTING,
            "list",
            deadline,
            () -> store.list(path, startAfter, endAt, deadline));
    return new UfsListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        Page page = around(RequestType.PAGE, "list_page", deadline, () -> listing.next(deadline));
        afterPage(page.entries().size() + page.unreadable().size(), page.last(), deadline);
        return page;
      }

      @Override
      public void close() {
        listing.close();
      }
    };
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsFlatListing listing =
        around(
            RequestType.FLAT_LISTING,
            "list_flat",
            deadline,
            () -> store.listFlat(path, startAfter, endAt, deadline));
    return new UfsFlatListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        Page page =
            around(RequestType.PAGE, "list_flat_page", deadline, () -> listing.next(deadline));
        afterPage(page.entries().size() + page.unreadable().size(), page.last(), deadline);
        return page;
      }

      @Override
      public void close() {
        listing.close();
      }
    };
  }

  @Override
  public List<String> splitPoints(String path, int ranges, StoreDeadline deadline) {
    return around(
        RequestType.SPLIT,
        "split_points",
        deadline,
        () -> store.splitPoints(path, ranges, deadline));
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    return around(
        RequestType.MUTATION,
        "create_directory",
        deadline,
        () -> store.createDirectory(path, attributes, deadline));
  }

  @Override
  public void createDirectories(List<String> paths, StoreDeadline deadline) {
    mutate("create_directory", deadline, () -> store.createDirectories(paths, deadline));
  }

  @Override
  public boolean impliesDirectory(String path) {
    return store.impliesDirectory(path);
  }

  @Override
  public void createMarker(String path, StoreDeadline deadline) {
    mutate("create_directory", deadline, () -> store.createMarker(path, deadline));
  }

  @Override
  public void keepDirectory(String path, StoreDeadline deadline) {
    mutate("create_directory", deadline, () -> store.keepDirectory(path, deadline));
  }

  @Override
  public void createLastingMarker(String path, StoreDeadline deadline) {
    mutate("create_directory", deadline, () -> store.createLastingMarker(path, deadline));
  }

  @Override
  public void deleteMarkers(List<String> paths, StoreDeadline deadline) {
    mutate("delete", deadline, () -> store.deleteMarkers(paths, deadline));
  }

  @Override
  public void deleteFiles(Map<String, String> fingerprints, StoreDeadline deadline) {
    mutate("delete", deadline, () -> store.deleteFiles(fingerprints, deadline));
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    return around(
        RequestType.MUTATION,
        "create_file",
        deadline,
        () -> store.createFile(path, attributes, deadline));
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    mutate("delete", deadline, () -> store.delete(path, expectedFingerprint, deadline));
  }

  @Override
  public void deleteRecursive(String path, StoreDeadline deadline) {
    mutate("delete_recursive", deadline, () -> store.deleteRecursive(path, deadline));
  }

  @Override
  public UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline) {
    return around(
        RequestType.MUTATION,
        "rename",
        deadline,
        () -> store.rename(source, destination, expectedFingerprint, deadline));
  }

  @Override
  public UfsStatus replace(
      String source,
      String destination,
      String expectedFingerprint,
      String replacedFingerprint,
      StoreDeadline deadline) {
    return around(
        RequestType.MUTATION,
        "rename",
        deadline,
        () ->
            store.replace(source, destination, expectedFingerprint, replacedFingerprint, deadline));
  }

  @Override
  public boolean isHalfRenamed(String source, String destination, StoreDeadline deadline) {
    return around(
        RequestType.RENAME_CHECK,
        "status",
        deadline,
        () -> store.isHalfRenamed(source, destination, deadline));
  }

  @Override
  public UfsStep.Result step(UfsStep step, StoreDeadline deadline) {
    return around(
        RequestType.MUTATION, step.operation(), deadline, () -> store.step(step, deadline));
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    return around(
        RequestType.MUTATION,
        "set_attributes",
        deadline,
        () -> store.setAttributes(path, attributes, deadline));
  }

  private void mutate(String operation, StoreDeadline deadline, Runnable request) {
    around(
        RequestType.MUTATION,
        operation,
        deadline,
        () -> {
          request.run();
          return true;
        });
  }

  @Override
  public String type() {
    return store.type();
  }

  @Override
  public String uriOf(String path) {
    return store.uriOf(path);
  }

  @Override
  public UnderFileSystem impersonating(String user) {
    return supportsImpersonation() ? new ImpersonatingView(this, user) : this;
  }

  @Override
  public boolean supportsImpersonation() {
    return store.supportsImpersonation();
  }

  @Override
  public boolean supportsOwnership() {
    return store.supportsOwnership();
  }

  @Override
  public PermissionRules permissionRules() {
    return store.permissionRules();
  }

  @Override
  public boolean supportsModificationTimes() {
    return store.supportsModificationTimes();
  }

  @Override
  public boolean hasUnmirroredPermissions() {
    return store.hasUnmirroredPermissions();
  }

  @Override
  public boolean supportsDirectories() {
    return store.supportsDirectories();
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    store.checkMount(writable, deadline);
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return store.mountWarnings(writable, deadline);
  }

  @Override
  public String ownerRemedy() {
    return store.ownerRemedy();
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return store.place(deadline);
  }

  @Override
  public boolean isSameRoot(String mounted, String now) {
    return store.isSameRoot(mounted, now);
  }

  @Override
  public Optional<String> correctedIdentity(String mounted) {
    return store.correctedIdentity(mounted);
  }

  @Override
  public Optional<String> fileIdOf(String fingerprint) {
    return store.fileIdOf(fingerprint);
  }

  @Override
  public boolean isSameContent(String known, String now) {
    return store.isSameContent(known, now);
  }

  @Override
  public boolean supportsOrderedListing() {
    return store.supportsOrderedListing();
  }

  @Override
  public boolean supportsRenameInSteps() {
    return store.supportsRenameInSteps();
  }

  @Override
  public boolean needsStepsToRename(long fileBytes, StoreDeadline deadline) {
    return store.needsStepsToRename(fileBytes, deadline);
  }

  @Override
  public boolean supportsReplaceInSteps() {
    return store.supportsReplaceInSteps();
  }

  @Override
  public boolean supportsBatches() {
    return store.supportsBatches();
  }

  @Override
  public boolean supportsFlatListing() {
    return store.supportsFlatListing();
  }

  @Override
  public int maxConnections() {
    return store.maxConnections();
  }

  @Override
  public int flatPageKeys() {
    return store.flatPageKeys();
  }

  @Override
  public boolean hasCheapFileStatus() {
    return store.hasCheapFileStatus();
  }

  @Override
  public boolean supportsListingRanges() {
    return store.supportsListingRanges();
  }

  @Override
  public boolean hasCheapRanges() {
    return store.hasCheapRanges();
  }

  @Override
  public boolean isOnThisHost() {
    return store.isOnThisHost();
  }

  @Override
  public StoreRequests requests() {
    return store.requests();
  }

  @Override
  public StorePrices prices() {
    return store.prices();
  }

  @Override
  public void close() {
    store.close();
  }
}
