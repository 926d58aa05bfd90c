package io.cadastre.server.namespace.operation;

import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.Mount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreOption;
import io.cadastre.server.state.mount.EventSourceLimit;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.access.HiddenEntries;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Mounts a store at a path: a new directory, or in place of an empty one, which gets another inode
 * id. Reads the store's root; never changes the store.
 */
public final class MountOperation implements Operation {
  /** Taken before any change of the mount table. */
  static final String LOCK = "mounts";

  private static final int MAX_OPTIONS = 100;

  private final NamespacePath path;
  private final Mount request;
  private final List<MountOption> options = new ArrayList<>();
  private final MountedFileSystems stores;

  public MountOperation(Mount request, MountedFileSystems stores) {
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    this.stores = stores;
    if (path.isRoot()) {
      throw MetadataException.invalid(
          "path", "a store cannot be mounted at the root; choose a directory below it");
    }
    UfsLocation.parse(request.getStoreUri());
    if (request.getOptionsCount() > MAX_OPTIONS) {
      throw MetadataException.invalid("options", "expected at most " + MAX_OPTIONS);
    }
    MountOwnership.check(request);
    for (var option : request.getOptionsList()) {
      MountOwnership.checkOption(option.getName(), option.getValue());
      stores.checkSecret(option.getName(), option.getValue());
      options.add(MountRules.stored(option.getName(), option.getValue()));
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path).and(LockRequest.nameLock(LOCK));
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "mount a store");
    Resolution target = context.resolve(path);
    MountTable mounts = context.view().mounts();
    if (mounts.isMountPoint(path)) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS, "A store is already mounted there: " + path);
    }
    MountRules.holdsNoMount(mounts, path);
    target.parent();
    if (target.exists()
        && !(target.isDirectory() && DeleteOperation.isEmpty(context.view(), target.id()))) {
      throw new MetadataException(
          ErrorCode.NOT_EMPTY, "The mount point must be a new path or an empty directory: " + path);
    }
    if (HiddenEntries.first(context.view(), target).isPresent()
        || (target.exists() && HiddenRows.areIn(context.view(), target.id()))) {
      throw new MetadataException(
          ErrorCode.NOT_EMPTY,
          "The outer mount has excluded entries at "
              + path
              + ", which would lose their permissions; choose another path, or remove the exclusion and those entries");
    }
    return new Plan.ThroughStore(new RootRead(context, target, mounts));
  }

  private boolean setsOwnership() {
    return MountOwnership.isRequested(request) || MountOwnership.hasOption(options);
  }

  /** Reads the store's root, then journals the mount with its identity. */
  private final class RootRead implements StoreRead {
    private final PlanContext context;
    private final Resolution target;
    private final MountTable mounts;

    RootRead(PlanContext context, Resolution target, MountTable mounts) {
      this.context = context;
      this.target = target;
      this.mounts = mounts;
    }

    @Override
    public Result read(StoreCall call) {
      UfsLocation location = stores.canonical(request.getStoreUri());
      if (!request.getShared()) {
        MountRules.checkOverlap(mounts.all(), location, "mount it as shared if that is intended");
      }
      EventSourceLimit.check(stores, List.copyOf(mounts.all()), location.uri(), options);
      StoreDeadline deadline = stores.deadline(call.callerDeadlineNanos());
      try (UnderFileSystem store =
          stores.openUnmounted(location.uri(), options, Optional.empty())) {
        if (setsOwnership()) {
          MountOwnership.requireNoOwners(store);
        }
        boolean objectStore = StoreKinds.declaresObjectStore(stores, location.uri(), store);
        store.checkMount(request.getWritable(), deadline);
        stores.checkEvents(location.uri(), options, deadline);
        String identity = store.rootIdentity(deadline);
        StoreLookup root = store.status("", deadline);
        if (root instanceof StoreLookup.Present present) {
          if (!present.status().isDirectory()) {
            throw new MetadataException(
                ErrorCode.NOT_A_DIRECTORY,
                "The store's root is not a directory: " + location.uri());
          }
          return new Result(
              effect(
                  location,
                  objectStore,
                  identity,
                  MountedFileSystems.place(store, options, deadline),
                  MountPointInode.row(
                      context, target, present.status(), StoreRows.Holds.of(store), request),
                  !store.supportsOwnership(),
                  notice(store, location, deadline)));
        }
        if (root instanceof StoreLookup.Unknown unknown) {
          throw new MetadataException(
              ErrorCode.STORE_UNAVAILABLE, "The store's root cannot be read: " + unknown.reason());
        }
        throw new MetadataException(
            ErrorCode.NOT_FOUND, "The store path does not exist: " + location.uri());
      } catch (UfsException e) {
        throw new MetadataException(code(e), "The store cannot be mounted: " + e.getMessage());
      }
    }

    /** A root that is not there will not be there the next time either: no outage. */
    private static ErrorCode code(UfsException e) {
      return e.kind() == UfsException.Kind.UNKNOWN && !e.retryable()
          ? ErrorCode.NOT_FOUND
          : e.kind().errorCode();
    }

    /** Object stores have every prefix, so that a mistyped one passes for an empty directory. */
    private String notice(UnderFileSystem store, UfsLocation location, StoreDeadline deadline) {
      if (!StoreKinds.hasOnlyPrefixesUnmounted(store) || request.getWritable()) {
        return warnings(store, request.getWritable(), deadline);
      }
      try (UfsListing listing = store.list("", null, deadline)) {
        UfsListing.Page page = listing.next(deadline);
        return page.last() && page.entries().isEmpty() && page.unreadable().isEmpty()
            ? "Nothing exists below "
                + location.uri()
                + " yet; if you expected data there, check the spelling"
            : "";
      }
    }

    /**
     * @param ownerless whether the store has no owners, and the cluster supports its settings
     */
    private Effect effect(
        UfsLocation location,
        boolean objectStore,
        String identity,
        StorePlace place,
        byte[] row,
        boolean ownerless,
        String notice) {
      long now = context.nowMillis();
      List<JournalRecord> records = new ArrayList<>();
      if (target.exists()) {
        // Another inode in its place: no mark of what was there says anything of this store.
        records.add(Records.delete(target.parentId(), path.name(), target.id(), now));
      }
      records.add(Records.create(target.parentId(), path.name(), row, now));
      long mountId = context.ids().next();
      PutMount.Builder mount =
          PutMount.newBuilder()
              .setMountId(mountId)
              .setPath(path.toString())
              .setStoreUri(location.uri())
              .setWritable(request.getWritable())
              .setShared(request.getShared())
              .setObjectStore(objectStore)
              .setRootIdentity(identity)
              .setPlaceRealm(place.realm())
              .setPlacePath(place.path())
              .setMountedMillis(now);
      if (target.exists()) {
        mount.setCoveredRow(UnsafeByteOperations.unsafeWrap(target.row()));
      }
      List<MountOption> all = ownerless ? MountOwnership.withDefault(options) : options;
      all.forEach(option ->
          mount.addOptions(
              StoreOption.newBuilder().setName(option.name()).setValue(option.value())));
      records.add(Records.of(mount.build()));
      // Mount ids come from the same sequence as inode ids.
      records.add(
          JournalRecord.newBuilder()
              .setReserveInodeIds(
                  io.cadastre.journal.record.proto.ReserveInodeIds.newBuilder()
                      .setNext(mountId + 1))
              .build());
      return new Effect(
          records,
          Done.newBuilder()
              .setInodeId(InodeRow.id(row))
              .setChanged(true)
              .setNotice(MountRules.notice(options, notice))
              .setAccess(ownerless ? MountOwnership.describe(target, InodeRow.body(row)) : "")
              .build());
    }
  }

  /** The store's warnings as a notice. Failing to get them is no reason to refuse a mount. */
  static String warnings(UnderFileSystem store, boolean writable, StoreDeadline deadline) {
    try {
      return String.join(". ", store.mountWarnings(writable, deadline));
    } catch (UfsException e) {
      return "Cannot check the masters' rights in the store: " + e.getMessage();
    }
  }
}
