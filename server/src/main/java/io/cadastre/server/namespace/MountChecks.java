package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CheckMount;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.secret.Redactor;
import io.cadastre.core.secret.ResolvedSecrets;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.UfsLocation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a store for a superuser: on the leader, and through {@link FollowerChecks} on the others.
 * A check opens its own client, so it neither uses nor disturbs the threads and the circuit breaker
 * of a mount. It journals nothing. Thread-safe.
 */
public final class MountChecks {
  private static final Logger LOG = LoggerFactory.getLogger(MountChecks.class);

  /** Each takes two threads and a client. */
  private static final int MAX_RUNNING = 4;

  private final String node;
  private final Supplier<AppliedView> views;
  private final FollowerChecks followers;
  private final LeadershipSource leaderships;
  private final NamespaceReads reads;
  private final MountedFileSystems stores;
  private final Semaphore slots = new Semaphore(MAX_RUNNING);

  /** A mount, or a store as it would be mounted. */
  private record Target(
      String uri, List<MountOption> options, boolean writable, Optional<MountPoint> mount) {}

  public MountChecks(
      String node,
      LeadershipSource leaderships,
      NamespaceReads reads,
      Supplier<AppliedView> views,
      MountedFileSystems stores,
      FollowerChecks followers) {
    this.node = node;
    this.views = views;
    this.followers = followers;
    this.leaderships = leaderships;
    this.reads = reads;
    this.stores = stores;
  }

  /** For the audit log. A URI that is not validated yet may contain a password. */
  static String subject(CheckMount request) {
    return request.getPath().isEmpty()
        ? "store=" + Redactor.BY_FORM.redact(request.getStoreUri())
        : request.getPath();
  }

  CompletableFuture<CallResponse.Builder> check(NamespaceReads.Call call) {
    Permissions.checkSuperuser(call.caller(), "check a mount");
    validate(call.request().getCheckMount());
    Leadership leadership =
        call.request().getCheckMount().hasFollower() ? null : leaderships.require();
    return reads
        .read(NamespaceReads.ofState(call), (view, pass) -> CallResponse.newBuilder())
        .thenCompose(response ->
            (leadership == null ? onFollower(call) : onEveryMaster(leadership, call))
                .thenApply(response::setMountCheck));
  }

  private static void validate(CheckMount request) {
    if (request.getPath().isEmpty() == request.getStoreUri().isEmpty()) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT, "Expected either the path of a mount or a store URI");
    }
    if (!request.getPath().isEmpty() && (request.getWritable() || request.getOptionsCount() > 0)) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT,
          "A mount is checked with its own settings; to try others, pass its store URI instead of"
              + " its path");
    }
    if (request.getPolicyOnly() && (request.getTestWrites() || !request.getTestUser().isEmpty())) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT,
          "A request for the policy runs no checks, so it cannot test writes or a user");
    }
    if (request.hasFollower() && (request.getTestWrites() || request.getPolicyOnly())) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT, "Only the leader tests writes or returns the policy");
    }
  }

  /**
   * The followers come second, because they need the leader's root, and because its test writes
   * would disturb their comparisons of listings.
   */
  private CompletableFuture<MountCheckReport> onEveryMaster(
      Leadership leadership, NamespaceReads.Call call) {
    CheckMount request = call.request().getCheckMount();
    Target target = target(request);
    if (request.getPolicyOnly()) {
      return onOwnThread(() -> policy(target));
    }
    CheckRun run = newRun(target, call);
    Supplier<MountCheckReport> own = () -> onLeader(leadership, target, run);
    return onOwnThread(
            () -> request.getTestWrites() ? leadership.readOnly().asChange(own) : own.get())
        .thenCompose(report -> followers.addTo(report, call, run.acceptedRoot().orElse("")));
  }

  private MountCheckReport onLeader(Leadership leadership, Target target, CheckRun run) {
    if (run.whyNoWrites().isEmpty()) {
      LOG.info("Checking {} in the scratch directory {}", target.uri(), run.scratch());
    }
    Optional<DeliveryCheck> delivery =
        target.mount().map(mount -> new DeliveryCheck(leadership, mount));
    stores.check(target.uri(), target.options(), target.mount(), run);
    delivery.ifPresent(check -> check.run(run));
    return report(target, run);
  }

  private CompletableFuture<MountCheckReport> onFollower(NamespaceReads.Call call) {
    CheckMount request = call.request().getCheckMount();
    Target target = target(request);
    CheckRun run = newRun(target, call);
    if (!request.getFollower().getLeadersRoot().isEmpty()) {
      run.requireLeadersRoot(request.getFollower().getLeadersRoot());
    }
    return onOwnThread(() -> {
      stores.check(target.uri(), target.options(), target.mount(), run);
      return report(target, run);
    });
  }

  private CheckRun newRun(Target target, NamespaceReads.Call call) {
    if (target.mount().filter(MountPoint::inactive).isPresent()) {
      throw InactiveMounts.refused(target.mount().get());
    }
    CheckMount request = call.request().getCheckMount();
    return stores.newCheck(
        new CheckRun.Request(
            target.writable(),
            request.getTestWrites(),
            request.getTestUser().isEmpty() ? call.caller().user() : request.getTestUser(),
            target.mount().map(MountPoint::rootIdentity)),
        Duration.ofNanos(call.deadlineNanos() - System.nanoTime()));
  }

  private Target target(CheckMount request) {
    return request.getPath().isEmpty() ? store(request) : mount(request);
  }

  private Target store(CheckMount request) {
    List<MountOption> options =
        request.getOptionsList().stream()
            .map(option -> new MountOption(option.getName(), option.getValue()))
            .toList();
    options.forEach(option -> stores.checkSecret(option.name(), option.value()));
    return new Target(
        UfsLocation.parse(request.getStoreUri()).uri(),
        options,
        request.getWritable(),
        Optional.empty());
  }

  private Target mount(CheckMount request) {
    NamespacePath path = NamespacePath.of(request.getPath());
    try (AppliedView view = views.get()) {
      Optional<MountPoint> mount = view.mounts().at(path);
      if (mount.isEmpty()) {
        MetadataException error =
            new MetadataException(ErrorCode.NOT_A_MOUNT, "Nothing is mounted at " + path);
        view.mounts().resolve(path).ifPresent(above -> error.with("mount", above.mount().path()));
        throw error;
      }
      return new Target(
          mount.get().storeUri(), mount.get().options(), mount.get().writable(), mount);
    }
  }

  private CompletableFuture<MountCheckReport> onOwnThread(Supplier<MountCheckReport> work) {
    if (!slots.tryAcquire()) {
      throw new MetadataException(
          ErrorCode.BUSY, MAX_RUNNING + " mount checks are running; try again when one has ended");
    }
    return CompletableFuture.supplyAsync(work, task -> Threads.daemon("mount-check", task).start())
        .whenComplete((report, failure) -> slots.release());
  }

  private MountCheckReport policy(Target target) {
    String policy =
        stores
            .accessPolicy(target.uri(), target.options(), target.writable())
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.INVALID_ARGUMENT,
                    "This kind of store has no IAM policy: " + target.uri()));
    return MountCheckReport.newBuilder().setStoreUri(target.uri()).setPolicy(policy).build();
  }

  private MountCheckReport report(Target target, CheckRun run) {
    // A store's error message may repeat what was sent to it.
    Redactor redactor = new Redactor(ResolvedSecrets.all());
    MountCheckReport.Builder report =
        MountCheckReport.newBuilder().setStoreUri(target.uri()).setPassed(true);
    run.findings()
        .forEach((name, finding) -> {
          report.addChecks(
              MountCheck.newBuilder()
                  .setName(name)
                  .setMaster(node)
                  .setStatus(MountCheck.Status.valueOf(finding.status().name()))
                  .setDetail(redactor.redact(finding.detail()))
                  .setRemedy(finding.remedy()));
          if (finding.status() == Finding.Status.FAILED) {
            report.setPassed(false);
          }
        });
    return report.addMasters(FollowerChecks.summary(node, report.getChecksList())).build();
  }
}
