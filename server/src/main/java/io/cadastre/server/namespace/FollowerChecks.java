package io.cadastre.server.namespace;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CheckedMaster;
import io.cadastre.core.api.proto.FollowerCheck;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountCheck.Status;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Lets the other masters repeat the leader's mount check, and adds what differs to its report. Each
 * gets an ordinary call in the caller's name, which it authorizes, validates and audits itself.
 * Thread-safe; never blocks.
 */
public final class FollowerChecks {
  /** The remedies of these checks blame the URI or the options, which the leader has accepted. */
  private static final Set<String> OF_THE_HOST = Set.of("options", "root");

  private final Supplier<Membership> membership;
  private final BiFunction<String, CallRequest, CompletableFuture<CallResponse>> peers;

  /**
   * @param peers sends a call to the named member; the future ends within the call's timeout
   */
  public FollowerChecks(
      Supplier<Membership> membership,
      BiFunction<String, CallRequest, CompletableFuture<CallResponse>> peers) {
    this.membership = membership;
    this.peers = peers;
  }

  /** A master's worst status. */
  static CheckedMaster summary(String name, List<MountCheck> checks) {
    return CheckedMaster.newBuilder()
        .setName(name)
        .setStatus(
            checks.stream()
                .map(MountCheck::getStatus)
                .max(Comparator.naturalOrder())
                .orElse(Status.SKIPPED))
        .build();
  }

  /**
   * @param own the leader's report of itself
   * @param leadersRoot see {@link FollowerCheck}
   */
  CompletableFuture<MountCheckReport> addTo(
      MountCheckReport own, NamespaceReads.Call call, String leadersRoot) {
    call.caller().checkAgain();
    // The rest of the time is for the response.
    long millis = TimeUnit.NANOSECONDS.toMillis(call.deadlineNanos() - System.nanoTime()) * 3 / 4;
    CallRequest request =
        CallRequest.newBuilder()
            .setCaller(call.caller().forwarded())
            .setAnyMaster(true)
            .setTimeoutMillis((int) Math.max(1, Math.min(Integer.MAX_VALUE, millis)))
            .setCheckMount(
                call.request().getCheckMount().toBuilder()
                    .clearTestWrites()
                    .setFollower(FollowerCheck.newBuilder().setLeadersRoot(leadersRoot)))
            .build();
    Membership members = membership.get();
    CompletableFuture<MountCheckReport> all = CompletableFuture.completedFuture(own);
    for (String name :
        members.all().stream().map(Membership.Member::name).distinct().sorted().toList()) {
      if (!name.equals(own.getMasters(0).getName())) {
        boolean voter = members.voters().stream().anyMatch(member -> member.name().equals(name));
        all =
            all.thenCombine(
                ask(name, request),
                (report, checks) ->
                    merge(
                        report,
                        own,
                        name,
                        voter ? checks : checks.stream().map(FollowerChecks::ofReader).toList()));
      }
    }
    return all;
  }

  private CompletableFuture<List<MountCheck>> ask(String name, CallRequest request) {
    return peers
        .apply(name, request)
        .thenApply(response -> {
          if (response.hasError()) {
            throw ErrorInfos.toException(response.getError());
          }
          return response.getMountCheck().getChecksList();
        })
        .exceptionally(failure -> List.of(notChecked(name, MetadataExceptions.unwrap(failure))));
  }

  private static MountCheck notChecked(String name, MetadataException error) {
    return MountCheck.newBuilder()
        .setName("checks")
        .setMaster(name)
        .setStatus(Status.SKIPPED)
        .setDetail(name + " was not checked: " + error.getMessage())
        .setRemedy("See `cadastre health`, and check again")
        .build();
  }

  private static MountCheck ofReader(MountCheck check) {
    return check.getStatus() != Status.FAILED
        ? check
        : check.toBuilder()
            .setStatus(Status.WARNING)
            .setDetail(
                "This reader needs the store only if it becomes a voter. " + check.getDetail())
            .build();
  }

  private static MountCheckReport merge(
      MountCheckReport report, MountCheckReport own, String name, List<MountCheck> checks) {
    CheckedMaster summary = summary(name, checks);
    MountCheckReport.Builder merged =
        report.toBuilder()
            .addMasters(summary)
            .setPassed(report.getPassed() && summary.getStatus() != Status.FAILED);
    for (MountCheck check : checks) {
      Optional<MountCheck> leaders =
          own.getChecksList().stream()
              .filter(one -> one.getName().equals(check.getName()))
              .findFirst();
      boolean shared =
          leaders
              .filter(one ->
                  one.getStatus() == check.getStatus() && one.getRemedy().equals(check.getRemedy()))
              .isPresent();
      boolean problem = check.getStatus() == Status.WARNING || check.getStatus() == Status.FAILED;
      if (summary.getStatus() == Status.SKIPPED || (problem && !shared)) {
        MountCheck.Builder row = check.toBuilder().setName(check.getName() + " on " + name);
        leaders
            .filter(one -> one.getStatus() == Status.OK && OF_THE_HOST.contains(one.getName()))
            .ifPresent(one ->
                row.setRemedy(
                    "Give "
                        + name
                        + " the same secrets, plug-ins, mounted file systems and network access as "
                        + one.getMaster()));
        merged.addChecks(row);
      }
    }
    return merged.build();
  }
}
