package io.cadastre.server.bootstrap;

import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.api.proto.MemberAddress;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.version.Build;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.metrics.PrometheusText;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.diagnostics.DiagnosticThreads;
import io.cadastre.server.api.diagnostics.Diagnostics;
import io.cadastre.server.api.rpc.DiagnosticsGrpcService;
import java.util.List;

/** Wires the service behind `config show`, `log-level` and `debug bundle`. */
final class DiagnosticsParts {
  private DiagnosticsParts() {}

  static DiagnosticsGrpcService service(
      Configuration configuration,
      StorageParts storage,
      JournalMember journal,
      MasterStatus status,
      Metrics metrics,
      CallerResolver callers,
      AuditLog audit) {
    Diagnostics.Sources sources =
        new Diagnostics.Sources(
            Build.VERSION,
            () -> members(status.node(), storage.groupId(), journal.membership()),
            status::report,
            status::quorum,
            () -> PrometheusText.of(metrics),
            () -> mountOptions(journal));
    return new DiagnosticsGrpcService(
        new Diagnostics(configuration, sources),
        new DiagnosticThreads(status.node()),
        callers,
        audit);
  }

  private static KnownMembers members(String node, String groupId, Membership membership) {
    KnownMembers.Builder known = KnownMembers.newBuilder().setNode(node).setGroupId(groupId);
    for (Membership.Member member : membership.all()) {
      known.addMembers(
          MemberAddress.newBuilder()
              .setNode(member.name())
              .setClientAddress(member.clientAddress().map(Object::toString).orElse("")));
    }
    return known.build();
  }

  private static List<MountOption> mountOptions(JournalMember journal) {
    try (AppliedView view = journal.view()) {
      return view.mounts().all().stream().flatMap(mount -> mount.options().stream()).toList();
    }
  }
}
