package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.transaction.ChangedPlaces;
import io.cadastre.server.transaction.IntentKind;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange.OutcomeUnknownException;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds out what a store has made of an open intent, from nothing but the intent and the store's
 * present state; so it does not matter which master opened it. Only looks; what is half done is
 * completed by the finding itself, if the caller wants it. Thread-safe; blocks on the store.
 */
public final class IntentResolver {
  private static final Set<UfsException.Kind> FOR_GOOD =
      EnumSet.of(
          UfsException.Kind.DENIED,
          UfsException.Kind.REFUSED,
          UfsException.Kind.UNSUPPORTED,
          UfsException.Kind.NOT_A_DIRECTORY);

  /** How long a store may refuse to complete a change, in deadlines of a request. */
  static final int PATIENCE_REQUESTS = 10;

  private final MountedFileSystems mounted;

  public IntentResolver(MountedFileSystems mounted) {
    this.mounted = mounted;
  }

  /** Asks the store; the intent's locks are held. */
  public Finding look(MountPoint mount, OpenIntent intent, StoreCall call) {
    return guarded(
        () -> {
          Look look = new Look(new FencedStore(mounted, mount, call), intent);
          try {
            Finding found = finding(look);
            return found instanceof Finding.Half half
                ? new Finding.Half(() -> complete(mount, look, half))
                : found;
          } catch (MetadataException | UfsException e) {
            if (isForGood(e)) {
              return look.givenUp(e.getMessage());
            }
            throw e;
          }
        });
  }

  /** The steps that continue an inherited change. No I/O. */
  public Steps resume(SteppedIntent inherited) {
    OpenIntent intent = inherited.intent();
    return inherited.isRename()
        ? new RenameSteps(mounted, intent.getProgress())
        : new DeleteSteps(mounted, intent.getProgress());
  }

  private static Finding finding(Look look) {
    return switch (IntentKind.valueOf(look.intent().getKind())) {
      case MKDIR -> DirectoryLook.of(look);
      case DELETE, DELETE_RECURSIVE -> DeleteLook.of(look);
      case RENAME -> RenameLook.of(look);
      case SET_ATTRIBUTES -> AttributesLook.of(look);
    };
  }

  /**
   * Whether the store would say the same the next time: asking on would lock the paths for ever.
   */
  private static boolean isForGood(RuntimeException failure) {
    Throwable cause = failure instanceof MetadataException ? failure.getCause() : failure;
    return (failure instanceof MetadataException known
            && known.code() == ErrorCode.DEADLINE_EXCEEDED)
        || (cause instanceof UfsException refused
            && FOR_GOOD.contains(refused.kind())
            && !refused.retryable());
  }

  /**
   * Whether requests that nobody waits for any more are still in this mount's store: any of them
   * may yet do what it was asked.
   */
  public boolean hasStuckRequests(MountPoint mount) {
    return mounted.of(mount).stuck().getAsInt() > 0;
  }

  /** Completes what is half done. */
  public Finding forward(Finding.Half half) {
    return guarded(() -> half.forward().get());
  }

  /**
   * A store that has refused a part for long goes on refusing it, and asking on would lock the
   * paths for ever. One that did not answer at all may still carry the request out.
   */
  private Finding complete(MountPoint mount, Look look, Finding.Half half) {
    try {
      return half.forward().get();
    } catch (OutcomeUnknownException e) {
      boolean answered =
          (System.nanoTime() - e.mayArriveUntilNanos() < 0
                  || (e.getCause() instanceof UfsException cause && !cause.inFlight()))
              && !hasStuckRequests(mount);
      if (answered && isOld(look)) {
        return look.givenUp(e.getMessage());
      }
      throw e;
    }
  }

  private boolean isOld(Look look) {
    long now = look.store().call().leadership().clock().millis();
    long requestMillis = TimeUnit.NANOSECONDS.toMillis(mounted.deadline().remainingNanos());
    return now - look.intent().getOpenedMillis() > PATIENCE_REQUESTS * requestMillis;
  }

  private interface Question {
    Finding ask();
  }

  private static Finding guarded(Question question) {
    try {
      return question.ask();
    } catch (OutcomeUnknownException | MetadataException | UfsException e) {
      return new Finding.Unknown(e.getMessage());
    }
  }

  /** One intent and its store. */
  record Look(FencedStore store, OpenIntent intent) {
    List<JournalRecord> effect() {
      return intent.getEffect().getRecordsList();
    }

    boolean owners() {
      return store.raw().supportsOwnership();
    }

    /** The planned records as they are. */
    Finding done() {
      return done(Map.of());
    }

    /** The planned records with what the store says. */
    Finding done(Map<Long, UfsStatus> statuses) {
      return new Finding.Done(StoreRows.refreshed(effect(), statuses, owners()));
    }

    /**
     * The store looks as the change leaves it. If it may have looked like that before, this does
     * not prove that the requests have arrived. The change then counts as done only once none can
     * arrive any more, because a late one could undo the next change of the path.
     */
    Finding done(Map<Long, UfsStatus> statuses, boolean proven) {
      return proven ? done(statuses) : new Finding.Half(() -> done(statuses));
    }

    /**
     * What a refused request to complete the change comes to.
     *
     * @throws UfsException the same, if the store may take it the next time
     */
    Finding refused(UfsException refusal) {
      if (refusal.retryable()) {
        throw refusal;
      }
      return givenUp(refusal.getMessage());
    }

    /** Leaves the entries concerned to the next comparison. */
    Finding givenUp(String reason) {
      try (AppliedView view = store.call().view()) {
        List<JournalRecord> records = new ArrayList<>(Invalidations.ofGivenUp(view, effect()));
        records.addAll(ChangedPlaces.ofGivenUp(effect()));
        return new Finding.GivenUp(records, reason);
      }
    }

    /** Bodies of the inodes that the effect makes, in order. */
    List<InodeBody> created() {
      return effect().stream()
          .filter(JournalRecord::hasCreateInode)
          .map(record -> InodeRow.body(record.getCreateInode().getRow().toByteArray()))
          .toList();
    }
  }
}
