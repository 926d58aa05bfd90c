package io.cadastre.server.api.http.routes;

import io.cadastre.server.api.call.Right;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The routes that report on masters. */
final class ClusterRoutes {

  private ClusterRoutes() {}

  static List<Route> of(ApiSources sources, RecentRates recent) {
    return List.of(quorum(sources), warnings(sources), report(sources), recent(recent));
  }

  /** Only descriptions: {@link Pages} serves these paths, without authentication. */
  static List<Route> probes() {
    return List.of(
        probe(
                "/health",
                "Returns the health of this master. The status is 200 even if it is unhealthy.")
            .returns(ClusterSchemas.HEALTH)
            .example(
                "",
                """
                {"node":"m1","clusterId":"6f1c2a9e-4b7d-4e0a-9c35-8d2f0b7a1e44","version":"0.6.0",
                 "commit":"0123abcd","live":true,"ready":true,"leader":true,"role":"LEADER",
                 "state":"serving","epoch":1,"term":3,"appliedIndex":1042,
                 "leaderAddress":"127.0.0.1:19871","backupAgeSeconds":-1,"warnings":[],
                 "warningCodes":[]}
                """),
        probe(
            "/health/live",
            "Returns 200 while this master works, and 503 if it must be restarted."),
        probe(
            "/health/ready",
            "Returns 200 while this master serves as leader or follows one, else 503."),
        probe(
            "/health/leader",
            "Returns 200 if this master is the leader and accepts writes, else 503."),
        probe(
            "/metrics",
            "Returns this master's metrics in the Prometheus text format. A caller without"
                + " credentials gets aliases in place of paths."));
  }

  private static Route probe(String path, String summary) {
    return Route.get(path, summary, List.of(), null).by(Right.ANYBODY);
  }

  private static Route quorum(ApiSources sources) {
    return Route.get(
            "/v1/quorum",
            "Returns the leader and the progress of each member, like `quorum info`."
                + " Without a leader, it returns this master's own view.",
            List.of(),
            new QuorumResource(sources))
        .by(Right.AUTHENTICATED)
        .returns(ClusterSchemas.QUORUM)
        .example(
            "",
            """
            {"clusterId":"6f1c2a9e-4b7d-4e0a-9c35-8d2f0b7a1e44","epoch":1,"conflicts":[],
             "term":3,"leader":"m1","members":[{"name":"m1","role":"LEADER","voter":true,
             "raftAddress":"127.0.0.1:19870","clientAddress":"127.0.0.1:19871",
             "matchIndex":1042,"commitIndex":1042,"lastContactMillis":0,"state":"serving",
             "version":"0.6.0","commit":"0123abcd"}],"answeredBy":"m1",
             "pages":{"m1":"127.0.0.1:19872"}}
            """);
  }

  private static Route warnings(ApiSources sources) {
    return Route.get(
            "/v1/warnings",
            "Returns the warnings of all masters, like `health`. It needs no leader, and can be a"
                + " few seconds old.",
            List.of(),
            new WarningsResource(sources))
        .by(Right.AUTHENTICATED)
        .returns(ClusterSchemas.WARNINGS)
        .example(
            "",
            """
            {"warnings":[{"masters":["m2"],"code":"MEMBER_STALLED",
             "text":"This master is behind the leader and applies no entries"}],"unknown":{}}
            """);
  }

  private static Route report(ApiSources sources) {
    return Route.get(
            "/v1/report",
            "Returns the state of this master, like `report`. If callers are"
                + " authenticated, only operators and superusers may request it.",
            List.of(),
            new ReportResource(sources.status()))
        .by(Right.OPERATOR)
        .returns(ClusterSchemas.REPORT)
        .example(
            "",
            """
            {"lines":[{"section":"master","key":"term","value":"3","name":"term","number":3}]}
            """);
  }

  private static Route recent(RecentRates recent) {
    return Route.get(
            "/v1/recent",
            "Returns this master's load over the last hour, for charts. `/metrics` has"
                + " more detail.",
            List.of(),
            exchange -> exchange.answer(HttpStatus.OK, recent.toJson()))
        .by(Right.AUTHENTICATED)
        .returns(ClusterSchemas.RECENT)
        .example(
            "",
            """
            {"newestMillis":1767268800000,"newest":"2026-01-01T12:00:00.000Z",
             "periodMillis":5000,"readsPerSecond":[120.4],"changesPerSecond":[8.2],
             "listedEntriesPerSecond":[950.0],"comparedEntriesPerSecond":[0.0],
             "errorsPerSecond":[0.2],"readMicrosP99":[410.5],"changeMicrosP99":[5200.0],
             "callsInProgress":[1.0],"heapBytes":[8.1E7]}
            """);
  }
}
