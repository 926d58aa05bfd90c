package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.UpdateMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreOption;
import io.cadastre.server.state.mount.EventSourceLimit;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.SecretOptions;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Changes whether a mount is writable, and its options, or takes the root that is there now for the
 * one that was mounted. The store is opened anew when it is next asked.
 */
public final class UpdateMountOperation implements Operation {
  /** Is in the names of all options by which a store tells of its changes. */
  private static final String EVENTS = ".events";

  /** Starts the names of the options of a queue or a webhook, which serves only one cluster. */
  private static final String SOURCE_OPTIONS = "s3.events.";

  private static final String QUEUE = SOURCE_OPTIONS + "queue";

  private static final String ENDPOINT = "s3.endpoint";

  /** Without one of these, a mount may bypass its store's authorization. */
  private static final Set<String> CHOICES = Set.of("hdfs.proxy.user", "file.acls.ignore");

  /** Decides which keys of a bucket are entries. */
  private static final String HIDE_MARKERS = "s3.hide.folder.markers";

  /** The mount is locked meanwhile, and the result is only a warning. */
  private static final Duration CREDENTIALS_TIMEOUT = Duration.ofSeconds(5);

  private final NamespacePath path;
  private final UpdateMount request;
  private final MountedFileSystems stores;
  private final List<MountOption> set = new ArrayList<>();

  public UpdateMountOperation(UpdateMount request, MountedFileSystems stores) {
    this.stores = stores;
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    for (var option : request.getSetOptionsList()) {
      stores.checkSecret(option.getName(), option.getValue());
      MountOwnership.checkOption(option.getName(), option.getValue());
      set.add(MountRules.stored(option.getName(), option.getValue()));
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    // Exclusive on the mount point: nothing in the mount is under way while it changes.
    return LockRequest.forWrite(path).and(LockRequest.nameLock(MountOperation.LOCK));
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "change a mount");
    MountPoint mount = existing(context.view(), path);
    Map<String, String> options = new LinkedHashMap<>();
    mount.options().forEach(option -> options.put(option.name(), option.value()));
    set.forEach(option -> options.put(option.name(), option.value()));
    for (String name : request.getRemoveOptionsList()) {
      if (options.remove(name) == null) {
        throw MetadataException.invalid("remove_options", "the mount has no option " + name);
      }
    }
    PutMount.Builder row =
        context.view().storedMount(mount.mountId()).toBuilder()
            .setWritable(request.hasWritable() ? request.getWritable() : mount.writable());
    boolean activates = request.getActivate() && mount.inactive();
    if (mount.inactive() && !row.getOwnQueue()) {
      row.setOwnQueue(sets(QUEUE) || MountOption.WEBHOOK_SECRETS.stream().anyMatch(this::sets));
      if (activates || row.getOwnQueue()) {
        options.keySet().removeIf(this::isOfOriginalsSource);
      }
    }
    if (activates && !mount.shared()) {
      // A restored subtree may hold a second copy of a mount.
      MountRules.checkOverlap(
          context.view().mounts().all().stream().filter(other -> !other.inactive()).toList(),
          UfsLocation.parse(mount.storeUri()),
          "unmount that one first");
    }
    if (activates) {
      row.clearInactive().clearOwnQueue();
    } else if (mount.inactive() && (row.getWritable() || request.getAcceptRoot())) {
      throw InactiveMounts.refused(mount);
    }
    row.clearOptions();
    options.forEach(
        (name, value) -> row.addOptions(StoreOption.newBuilder().setName(name).setValue(value)));
    StorePlace.name(options);
    boolean elsewhere = request.getAcceptRoot() || changes(mount, options, UfsSettings.STORE_NAME);
    if (elsewhere) {
      // Found out below, or by the leader once the store answers.
      row.clearPlaceRealm().clearPlacePath();
    }
    // The entries of an inactive mount are as old as the backup.
    List<JournalRecord> invalidation =
        activates
                || changes(mount, options, HIDE_MARKERS)
                || changes(mount, options, MountOption.EXCLUDE)
            ? List.of(Invalidations.ofDirectory(context.view(), context.resolve(path).id()))
            : List.of();
    if (activates) {
      return new Plan.ThroughStore(
          new RootLook(context.view().mounts(), mount.mountId(), row, true, invalidation));
    }
    boolean asks =
        elsewhere
            || asksForEvents()
            || setsInheritance()
            || (row.getWritable() && !mount.writable())
            || CHOICES.stream().anyMatch(name -> changes(mount, options, name));
    if ((asks || request.getSetOptionsCount() > 0) && !mount.inactive()) {
      return new Plan.ThroughStore(
          new RootLook(context.view().mounts(), mount.mountId(), row, asks, invalidation));
    }
    StoreChange.Effect effect = effect(row, invalidation, "");
    return new Plan.Commit(effect.records(), effect.done());
  }

  /**
   * Whether a clone must not inherit this option. The original cluster would lose the messages of
   * its queue, and the store posts only to the original's webhook.
   */
  private boolean isOfOriginalsSource(String name) {
    boolean webhook = MountOption.WEBHOOK_SECRETS.contains(name);
    boolean describesOwnQueue = sets(QUEUE) && !webhook;
    return (webhook || name.startsWith(SOURCE_OPTIONS)) && !sets(name) && !describesOwnQueue;
  }

  private boolean sets(String name) {
    return request.getSetOptionsList().stream().anyMatch(option -> option.getName().equals(name));
  }

  private boolean setsInheritance() {
    return sets(MountOption.INHERIT);
  }

  /** Whether the store is to tell of its changes, or in another way than before. */
  private boolean asksForEvents() {
    return request.getSetOptionsList().stream()
        .anyMatch(option -> option.getName().contains(EVENTS));
  }

  /** Whether the request sets a secret that is sent to the store. */
  private boolean setsCredentials() {
    return set.stream()
        .map(MountOption::name)
        .anyMatch(name -> SecretOptions.isSecret(name) && !name.contains(EVENTS));
  }

  /** Whether the new options give this option another value. */
  private static boolean changes(MountPoint mount, Map<String, String> options, String name) {
    String before =
        mount.options().stream()
            .filter(option -> option.name().equals(name))
            .map(MountOption::value)
            .findFirst()
            .orElse("");
    return !options.getOrDefault(name, "").equals(before);
  }

  private StoreChange.Effect effect(
      PutMount.Builder row, List<JournalRecord> others, String notice) {
    List<JournalRecord> records = new ArrayList<>(others);
    records.add(Records.of(row.build()));
    return new StoreChange.Effect(
        records,
        Done.newBuilder().setChanged(true).setNotice(MountRules.notice(set, notice)).build());
  }

  /** Asks the store whether its root may be mounted so, and which root that is. */
  private final class RootLook implements StoreRead {
    private final MountTable mounts;
    private final long mountId;
    private final PutMount.Builder row;
    private final boolean asks;
    private final List<JournalRecord> others;

    /**
     * @param asks false to only open the store, which validates the options
     * @param others records that go with the mount's
     */
    RootLook(
        MountTable mounts,
        long mountId,
        PutMount.Builder row,
        boolean asks,
        List<JournalRecord> others) {
      this.mounts = mounts;
      this.mountId = mountId;
      this.row = row;
      this.asks = asks;
      this.others = others;
    }

    @Override
    public long mountId() {
      return mountId;
    }

    @Override
    public Result read(StoreCall call) {
      StoreDeadline deadline = stores.deadline(call.callerDeadlineNanos());
      List<MountOption> options =
          row.getOptionsList().stream()
              .map(option -> new MountOption(option.getName(), option.getValue()))
              .toList();
      if (asksForEvents() || request.getActivate()) {
        List<MountPoint> rest =
            mounts.all().stream().filter(mount -> mount.mountId() != mountId).toList();
        EventSourceLimit.check(stores, rest, row.getStoreUri(), options);
      }
      String notice = "";
      try (UnderFileSystem store =
          stores.openUnmounted(row.getStoreUri(), options, mounts.byId(mountId))) {
        refuseMistakenRoot(store, options);
        if (row.getObjectStore() && store.hasUnmirroredPermissions()) {
          throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT,
              "The mount was not changed: with these options, the store has ACLs that Cadastre does not mirror."
                  + " Unmount it, and mount it again");
        }
        // A restored mount has no kind yet, and an option may give a store real directories.
        row.setObjectStore(StoreKinds.declaresObjectStore(stores, row.getStoreUri(), store));
        notice = setsCredentials() ? tryCredentials(store, deadline) : "";
        if (!asks) {
          return new Result(effect(row, others, notice));
        }
        if (setsInheritance()) {
          MountOwnership.requireNoOwners(store);
        }
        store.checkMount(row.getWritable(), deadline);
        if (request.getAcceptRoot()) {
          row.setRootIdentity(store.rootIdentity(deadline));
        } else if (request.getActivate()) {
          requireSameRoot(store, store.rootIdentity(deadline));
        }
        StorePlace place = MountedFileSystems.place(store, options, deadline);
        row.setPlaceRealm(place.realm()).setPlacePath(place.path());
        String warnings = MountOperation.warnings(store, row.getWritable(), deadline);
        notice += (notice.isEmpty() || warnings.isEmpty() ? "" : ". ") + warnings;
      } catch (UfsException e) {
        // A mount can be made writable while its store is away.
        if (request.getAcceptRoot()
            || request.getActivate()
            || e.kind() == UfsException.Kind.REFUSED) {
          throw new MetadataException(
              e.kind().errorCode(), "The mount was not changed: " + e.getMessage(), e);
        }
      }
      if (asksForEvents()) {
        checkEvents(options, deadline);
      }
      return new Result(effect(row, others, notice));
    }

    /** Only warns, because credentials can be replaced before they are valid, or in an outage. */
    private String tryCredentials(UnderFileSystem store, StoreDeadline caller) {
      long millis = Math.min(CREDENTIALS_TIMEOUT.toMillis(), caller.remainingMillis() / 2);
      StoreDeadline deadline = StoreDeadline.afterMillis(millis).withCause(caller.cause());
      try (UfsListing listing = store.list("", null, deadline)) {
        listing.next(deadline);
        return "";
      } catch (UfsException e) {
        return "The mount was changed, but its first request with the new credentials failed: "
            + e.getMessage();
      }
    }

    /** Otherwise a new endpoint could pass for one that an earlier release has misnamed. */
    private void refuseMistakenRoot(UnderFileSystem store, List<MountOption> options) {
      Map<String, String> values = new LinkedHashMap<>();
      options.forEach(option -> values.put(option.name(), option.value()));
      boolean moves = changes(mounts.byId(mountId).orElseThrow(), values, ENDPOINT);
      Optional<String> found = store.correctedIdentity(row.getRootIdentity());
      if (moves && found.isPresent() && !request.getAcceptRoot()) {
        throw new MetadataException(
                ErrorCode.STORE_ROOT_CHANGED,
                "The mount was not changed: its root is recorded as a bucket of AWS, and this endpoint is another service. If it has the same data, add --accept-root")
            .with("known", row.getRootIdentity())
            .with("found", found.get());
      }
    }

    private void checkEvents(List<MountOption> options, StoreDeadline deadline) {
      try {
        stores.checkEvents(row.getStoreUri(), options, deadline);
      } catch (UfsException e) {
        throw new MetadataException(
            e.kind().errorCode(), "The mount was not changed: " + e.getMessage(), e);
      }
    }

    /** Said here, where somebody can tell, and not by the first access. */
    private void requireSameRoot(UnderFileSystem store, String found) {
      if (!store.isSameRoot(row.getRootIdentity(), found)) {
        throw new MetadataException(
                ErrorCode.STORE_ROOT_CHANGED,
                "The store's root is not the one that was backed up. If it has the same data, run"
                    + " `cadastre fs update-mount --activate --accept-root` on the mount")
            .with("known", row.getRootIdentity())
            .with("found", found);
      }
    }
  }

  /**
   * The mount at exactly this path.
   *
   * @throws MetadataException NOT_A_MOUNT
   */
  static MountPoint existing(AppliedView view, NamespacePath path) {
    return view.mounts()
        .at(path)
        .orElseThrow(
            () -> new MetadataException(ErrorCode.NOT_A_MOUNT, "Nothing is mounted at " + path));
  }
}
