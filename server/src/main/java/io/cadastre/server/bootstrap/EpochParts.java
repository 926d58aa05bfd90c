package io.cadastre.server.bootstrap;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.storage.Superseded;
import io.cadastre.journal.tools.EarlierStorages;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.epoch.EpochWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;

/** This master's epoch, and the watch that halts the master when a recovery has replaced it. */
final class EpochParts {
  private final StorageParts storage;
  private final JournalMember journal;
  private final FatalHandler fatal;
  private final Set<HostPort> fixedMembers = new HashSet<>();
  private final EpochWatch watch;
  private volatile ClusterEpoch known;

  EpochParts(
      ClusterMember self,
      ClusterMembers configured,
      StorageParts storage,
      JournalMember journal,
      Dialer dialer,
      FatalHandler fatal) {
    this.storage = storage;
    this.journal = journal;
    this.fatal = fatal;
    configured.all().forEach(member -> fixedMembers.add(member.rpc()));
    new EarlierStorages(storage.directory().path(), storage.identity().clusterId())
        .membersOutside(storage.identity().groupId())
        .forEach(address -> fixedMembers.add(HostPort.parse(address)));
    this.watch =
        new EpochWatch(
            new EpochWatch.Self(
                self.name(), self.rpc(), this::epoch, this::members, dialer.encrypted()),
            dialer,
            this::halt);
  }

  /**
   * Halts if an earlier run has found a higher epoch; needs no other master.
   *
   * @throws MetadataException EPOCH_CHANGED if the handler returns
   */
  static void requireNotSuperseded(Path storage, FatalHandler fatal) {
    Superseded mark = Superseded.read(storage).filter(Superseded::inForce).orElse(null);
    if (mark != null) {
      fatal.halt(mark.reason(), null);
      throw new MetadataException(ErrorCode.EPOCH_CHANGED, mark.reason());
    }
  }

  EpochWatch watch() {
    return watch;
  }

  /**
   * Asks the other masters, before any port is open.
   *
   * @throws MetadataException EPOCH_CHANGED if one has a higher epoch, and the handler returns
   */
  void start(ScheduledExecutorService timer) {
    Superseded found = watch.start(timer).orElse(null);
    if (found != null) {
      throw new MetadataException(ErrorCode.EPOCH_CHANGED, found.reason());
    }
  }

  /** Constant once it is known. A master that joins a recovered cluster starts with epoch 0. */
  ClusterEpoch epoch() {
    if (known != null) {
      return known;
    }
    try (AppliedView view = journal.view()) {
      long epoch = storage.groupId().equals(storage.clusterId()) ? 1 : view.recoveryEpoch();
      ClusterEpoch now =
          new ClusterEpoch(storage.clusterId(), storage.groupId(), epoch, view.stateIndex());
      if (view.stateIndex() > 0) {
        known = now;
      }
      return now;
    }
  }

  private Set<HostPort> members() {
    Set<HostPort> all = new HashSet<>(fixedMembers);
    journal.membership().all().forEach(member -> member.clientAddress().ifPresent(all::add));
    return all;
  }

  private void halt(Superseded mark) {
    try {
      mark.write(storage.directory().path());
      fatal.halt(mark.reason(), null);
    } catch (IOException e) {
      fatal.halt(
          mark.reason()
              + ". The storage could not be marked as replaced; disable this service so that it"
              + " does not restart",
          e);
    }
  }
}
