package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.server.api.http.request.Field.optional;

import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CreateFeed;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.ListFeeds;
import io.cadastre.core.api.proto.ReadFeed;
import io.cadastre.core.api.proto.RemoveFeed;
import io.cadastre.core.config.ByteSizeType;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.FeedJson;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.Schema;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The routes for change feeds. */
record FeedRoutes(ApiSources sources, ApiCalls calls) {
  private static final long MAX_WAIT_MILLIS = 60_000;

  private static final Schema FEEDS =
      Schema.object("Feeds", "The feeds whose paths the caller may see.")
          .has("feeds", Schema.Type.of(FeedJson.FEED_SCHEMA).array(), "The feeds, by path.");

  private static final Schema UPDATED =
      Schema.object("FeedUpdated", "A feed was created, changed or removed.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The directory.")
          .has("changed", BOOLEAN, "False if the feed already had these settings.")
          .optional("notice", STRING, "A warning about mounts that miss outside changes.");

  private static final Schema PAGE =
      Schema.object("FeedPage", "The next changes below a directory.")
          .including(CommonSchemas.READ_INFO)
          .has("changes", Schema.Type.of(FeedJson.CHANGE_SCHEMA).array(), "The changes, in order.")
          .has(
              "position",
              STRING,
              "The value of `from` for the next request, also after an empty page.")
          .has("more", BOOLEAN, "False once the caller has every change up to `stateIndex`.");

  private static final String UPDATED_EXAMPLE =
      """
      {"path":"/data","changed":true,"repeated":false,"stateIndex":1043}
      """;

  List<Route> routes() {
    return List.of(changes(), list(), create(), remove());
  }

  private Route changes() {
    return Route.get(
            "/v1/changes",
            "Returns the next changes below a directory that is in a feed, like `fs watch`."
                + " It is linearizable at any `readLevel`.",
            ReadFields.after(
                Field.PATH,
                optional(
                    "from",
                    Field.Type.TEXT,
                    "A position for this path, `now` (the default), `existing` or `oldest`."),
                optional(
                    "wait",
                    Field.Type.DURATION,
                    "With a position: how long to wait for a change, up to 60s. It extends the timeout."),
                optional(
                    "limit",
                    Field.Type.NUMBER,
                    "The maximum number of changes: 1000 by default, and up to 10000."),
                optional(
                    "recent",
                    Field.Type.NUMBER,
                    "Starts this many of the feed's changes before `now`.")),
            this::read)
        .returns(PAGE)
        .example(
            "path=/data&from=oldest",
            """
            {"changes":[{"change":"created","path":"/data/a.csv","type":"file","size":120,"incomplete":false,
            "storeUri":"s3://bucket/a.csv","contentVersion":"9f2c41d07be35a18c6d4e0a9713b5f82","newContents":true,
             "modifiedMillis":1795266187000,"modified":"2026-11-21T13:03:07.000Z",
            "timeMillis":1795266187250,"time":"2026-11-21T13:03:07.250Z","stateIndex":1042,
            "position":"f1DXq0mBwVkT3c2hgJIAEo8r_x7580qk3JtA"}],"position":"f1DXq0mBwVkT3c2hgJIAEo8r_x7580qk3JtA",
            "more":false,"stateIndex":1042,"node":"m1","epoch":1,"ageMillis":0}
            """);
  }

  private void read(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    long wait = arguments.millis("wait").orElse(0L);
    if (wait < 0 || wait > MAX_WAIT_MILLIS) {
      throw MetadataException.invalid(
          "wait", "expected 0 to 60s; repeat the request to wait longer");
    }
    ReadFeed.Builder read =
        ReadFeed.newBuilder()
            .setPath(arguments.path("path").toString())
            .setFrom(arguments.has("from") ? arguments.text("from") : FeedStart.NOW)
            .setWaitMillis((int) wait)
            .setLimit(saturated(arguments.count("limit").orElse(0L)))
            .setRecent(saturated(arguments.count("recent").orElse(0L)))
            .setSync(ReadFields.longSync(exchange));
    int given = ReadFields.timeoutMillis(arguments);
    long timeout = given == 0 ? sources.calls().defaultTimeoutMillis() : given;
    calls.look(
        exchange,
        CallRequest.newBuilder()
            .setReadFeed(read)
            .setReadLevel(ReadFields.level(arguments).level())
            .setTimeoutMillis(saturated(wait + Math.max(wait, timeout))),
        response -> exchange.answer(HttpStatus.OK, page(response)));
  }

  private static int saturated(long number) {
    return (int) Math.min(number, Integer.MAX_VALUE);
  }

  private static Json page(CallResponse response) {
    FeedPage page = response.getFeedPage();
    return ApiCalls.served(
        Json.object()
            .putAll("changes", page.getChangesList(), FeedJson::of)
            .put("position", page.getPosition())
            .put("more", page.getMore()),
        response.getServed());
  }

  private Route list() {
    return Route.get(
            "/v1/feeds",
            "Returns the change feeds, like `fs feed list`.",
            List.of(),
            this::listFeeds)
        .returns(FEEDS)
        .example(
            "",
            """
            {"feeds":[{"path":"/data","maxAgeMillis":604800000,"maxBytes":1073741824,"changes":0,"bytes":0,
            "retainedSinceMillis":1795266187250,"retainedSince":"2026-11-21T13:03:07.250Z",
            "lastChangeMillis":null,"lastChange":null,"mounts":[{"path":"/data","sources":["store events"]}]}]}
            """);
  }

  private void listFeeds(ApiExchange exchange) {
    calls.look(
        exchange,
        CallRequest.newBuilder().setListFeeds(ListFeeds.getDefaultInstance()),
        response ->
            exchange.answer(
                HttpStatus.OK,
                Json.object().putAll("feeds", response.getFeeds().getFeedsList(), FeedJson::of)));
  }

  private Route create() {
    return Route.post(
            "/v1/feeds",
            "Creates a feed or changes its retention, like `fs feed create`.",
            List.of(
                Field.PATH,
                optional(
                    "maxAge",
                    Field.Type.DURATION,
                    "How long to retain a change; 7d for a new feed."),
                optional(
                    "maxSize",
                    Field.Type.TEXT,
                    "The size of the retained changes; 1GB for a new feed.")),
            new ChangeResource(calls, FeedRoutes::creation, FeedRoutes::updated))
        .returns(UPDATED)
        .example("{\"path\":\"/data\",\"maxAge\":\"30d\"}", UPDATED_EXAMPLE);
  }

  private static CallRequest.Builder creation(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    CreateFeed.Builder create = CreateFeed.newBuilder().setPath(arguments.path("path").toString());
    if (!arguments.text("maxAge").isEmpty()) {
      create.setMaxAgeMillis(
          DurationType.readRetention(arguments.text("maxAge"), "maxAge").toMillis());
    }
    if (arguments.has("maxSize")) {
      create.setMaxBytes(ByteSizeType.read(arguments.text("maxSize"), "maxSize"));
    }
    return CallRequest.newBuilder().setCreateFeed(create);
  }

  private Route remove() {
    return Route.post(
            "/v1/feeds/remove",
            "Removes a feed, like `fs feed remove`. All of its positions expire.",
            List.of(Field.PATH),
            new ChangeResource(calls, FeedRoutes::removal, FeedRoutes::updated))
        .returns(UPDATED)
        .example("{\"path\":\"/data\"}", UPDATED_EXAMPLE);
  }

  private static CallRequest.Builder removal(ApiExchange exchange) {
    return CallRequest.newBuilder()
        .setRemoveFeed(
            RemoveFeed.newBuilder().setPath(exchange.arguments().path("path").toString()));
  }

  private static Json updated(Arguments arguments, Done done) {
    return Json.object()
        .put("path", arguments.path("path"))
        .put("changed", done.getChanged())
        .putIfPresent("notice", done.getNotice());
  }
}
