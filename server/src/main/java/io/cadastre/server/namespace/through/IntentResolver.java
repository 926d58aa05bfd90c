package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange.OutcomeUnknownException;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Determines the outcome of an open intent from only the intent and the store's current state, so
 * it does not matter which master opened it. It only reads the store. A half-done change is
 * completed through its {@link Finding}, if the caller chooses to. Thread-safe; blocks on the
 * store.
 */
public final class IntentResolver {
  private static final Set<UfsException.Kind> FOR_GOOD =
      EnumSet.of(
          UfsException.Kind.DENIED,
          UfsException.Kind.REFUSED,
          UfsException.Kind.UNSUPPORTED,
          UfsException.Kind.NOT_A_DIRECTORY);

  /** How long a store may refuse to complete a change, as a multiple of the request timeout. */
  static final int PATIENCE_REQUESTS = 10;

  private final MountedFileSystems mounted;

  public IntentResolver(MountedFileSystems mounted) {
    this.mounted = mounted;
  }

  /**
   * Inspects the store. The caller holds the intent's locks.
   *
   * @param early whether the result may be {@link Finding.Repeatable}
   */
  public Finding look(MountPoint mount, OpenIntent intent, StoreCall call, boolean early) {
    return guarded(() -> {
      Look look = new Look(new FencedStore(mounted, mount, call), intent, early);
      try {
        Finding found = finding(look);
        if (found instanceof Finding.Done) {
          // A store's client resends a request whose response was lost, without a lease.
          return look.repeatable(found, () -> found);
        }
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
        ? new RenameSteps(mounted, intent.getProgress(), MissingMarkers.NONE)
        : new DeleteSteps(mounted, intent.getProgress());
  }

  private static Finding finding(Look look) {
    return switch (IntentKind.valueOf(look.intent().getKind())) {
      case MKDIR -> DirectoryLook.of(look);
      case DELETE, DELETE_RECURSIVE -> DeleteLook.of(look);
      case DELETE_FILES -> DeleteFilesChange.look(look);
      case RENAME -> RenameLook.of(look);
      case SET_ATTRIBUTES -> AttributesLook.of(look);
      // The namespace shows no markers, and the change can be repeated.
      case MARKERS -> new Finding.NotDone();
      case LATE_REQUESTS -> throw new IllegalStateException("a guard has no outcome");
    };
  }

  /** Whether the failure is permanent, so that retrying would lock the paths forever. */
  private static boolean isForGood(RuntimeException failure) {
    Throwable cause = failure instanceof MetadataException ? failure.getCause() : failure;
    return (failure instanceof MetadataException known
            && known.code() == ErrorCode.DEADLINE_EXCEEDED)
        || (cause instanceof UfsException refused
            && FOR_GOOD.contains(refused.kind())
            && !refused.retryable());
  }

  /**
   * Whether this mount's store still has abandoned requests in flight, any of which may yet take
   * effect.
   */
  public boolean hasStuckRequests(MountPoint mount) {
    return mounted.of(mount).stuck().getAsInt() > 0;
  }

  /** Completes a half-done change. */
  public Finding forward(Finding.Half half) {
    return guarded(() -> half.forward().get());
  }

  /** Repeats a change beside an earlier leader. */
  public Finding repeat(Finding.Repeatable change) {
    return guarded(() -> change.repetition().get());
  }

  /**
   * Gives up if a store has refused the rest for long, because retrying would lock the paths
   * forever. A store that did not respond at all may still execute the request.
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
  record Look(FencedStore store, OpenIntent intent, boolean early) {
    /**
     * The finding for a change whose remaining requests are harmless if they arrive twice.
     *
     * @param whenQuiet the finding once no earlier request can arrive
     */
    Finding repeatable(Finding whenQuiet, Supplier<Finding> repetition) {
      return early ? new Finding.Repeatable(repetition) : whenQuiet;
    }

    /** As {@link #repeatable}, for a change that is completed in either case. */
    Finding unfinished(Supplier<Finding> rest) {
      return repeatable(new Finding.Half(rest), rest);
    }

    List<JournalRecord> effect() {
      return intent.getEffect().getRecordsList();
    }

    boolean owners() {
      return store.raw().supportsOwnership();
    }

    /** The change is done, and no status is needed. */
    Finding done() {
      return done(Map.of());
    }

    /** The change is done, and its inodes have these statuses. */
    Finding done(Map<Long, UfsStatus> statuses) {
      return new Finding.Done(settled(statuses));
    }

    Conclusion settled(Map<Long, UfsStatus> statuses) {
      return Conclusion.of(Ending.SETTLED, store.raw(), statuses);
    }

    /**
     * The store is in the state that the change produces. If it may have been in that state before,
     * this does not prove that the requests have arrived. The change then counts as done only once
     * no request can arrive any more or it has a guard, because a late one could undo the next
     * change of the path.
     */
    Finding done(Map<Long, UfsStatus> statuses, boolean proven) {
      return proven ? done(statuses) : unfinished(() -> done(statuses));
    }

    /**
     * The finding after the store has refused a request to complete the change.
     *
     * @throws UfsException the refusal itself, if it is retryable
     */
    Finding refused(UfsException refusal) {
      if (refusal.retryable()) {
        throw refusal;
      }
      return givenUp(refusal.getMessage());
    }

    /** Abandons the change, and leaves its entries to the next sync. */
    Finding givenUp(String reason) {
      return new Finding.GivenUp(Conclusion.of(Ending.ABANDONED), reason);
    }

    /** The bodies of the inodes that the effect creates, in order. */
    List<InodeBody> created() {
      return effect().stream()
          .filter(JournalRecord::hasCreateInode)
          .map(record -> InodeRow.body(record.getCreateInode().getRow().toByteArray()))
          .toList();
    }
  }
}
