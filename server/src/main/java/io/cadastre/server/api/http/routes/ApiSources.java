package io.cadastre.server.api.http.routes;

import io.cadastre.core.config.HostPort;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.call.LeaderCalls;
import io.cadastre.server.api.top.ClusterTop;
import io.cadastre.server.cluster.quorum.NodeStatus;
import io.cadastre.server.namespace.balance.ClientReports;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What the API answers from.
 *
 * @param status of this master
 * @param leader for what only the leader can do
 * @param leaderName its name, as far as this master knows; else empty
 * @param ports HTTP ports of the masters, by name
 * @param hosts of the masters of this cluster, and of proxies in front of them
 * @param catchUp completes when this master shows all that the cluster has answered; fails with
 *     UNAVAILABLE if it cannot
 */
public record ApiSources(
    String groupId,
    Calls calls,
    NodeStatus status,
    LeaderCalls leader,
    ClusterTop top,
    ClusterWarnings warnings,
    Supplier<String> leaderName,
    Supplier<Map<String, HostPort>> ports,
    Supplier<? extends Collection<String>> hosts,
    Supplier<CompletableFuture<Void>> catchUp,
    ClientReports reports) {}
