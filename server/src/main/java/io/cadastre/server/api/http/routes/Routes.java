package io.cadastre.server.api.http.routes;

import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.Route;
import java.util.List;
import java.util.stream.Stream;

/**
 * All routes of the API. The reference page and the OpenAPI document are generated from them.
 *
 * <p>Add a route, with a {@code Schema} and an example, to one of the listed classes, and a request
 * to {@code HttpExamples}. {@code HttpReferenceTest} regenerates the reference. Declare a change's
 * request fields in {@code Inputs}, an entry's fields in {@code EntryField}, and those that a
 * command also prints in a {@code JsonMapping}. A route must not block its event loop, so it uses
 * {@code ApiCalls} or {@code ApiExchange.onBlockingThread}.
 */
public final class Routes {
  private Routes() {}

  /** The routes and the probes, for documentation only: they cannot serve a request. */
  public static List<Route> all() {
    List<Route> api =
        of(new ApiSources("", null, null, null, null, null, null, null, null, null, null), null);
    return Stream.concat(api.stream(), ClusterRoutes.probes().stream()).toList();
  }

  public static List<Route> of(ApiSources sources, RecentRates recent) {
    ApiCalls calls = new ApiCalls(sources.calls(), sources.leader());
    return Stream.of(
            FileRoutes.of(sources, calls),
            FileChangeRoutes.of(calls),
            BatchRoutes.of(calls),
            SyncRoutes.of(sources, calls),
            MountRoutes.of(calls),
            new FeedRoutes(sources, calls).routes(),
            ClusterRoutes.of(sources, recent),
            List.of(WhoAmIResource.route(calls)),
            new TopRoutes(sources.top(), calls).routes())
        .flatMap(List::stream)
        .toList();
  }
}
