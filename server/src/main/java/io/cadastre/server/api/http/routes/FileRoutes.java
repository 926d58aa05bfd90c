package io.cadastre.server.api.http.routes;

import static io.cadastre.server.api.http.request.Field.optional;

import io.cadastre.core.block.Frames;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The routes that read files and directories. */
final class FileRoutes {

  private static final String STATUS_EXAMPLE =
      """
      {"path":"/data/a.csv","type":"file","id":17,"size":1024,"childCount":null,
       "owner":"alice","group":"staff","mode":"0644","modifiedMillis":1767268800000,
       "modified":"2026-01-01T12:00:00.000Z","changedMillis":1767268860000,
       "changed":"2026-01-01T12:01:00.000Z","createdMillis":1767268860000,
       "created":"2026-01-01T12:01:00.000Z","incomplete":false,
       "storeUri":"s3://bucket/a.csv","mountPoint":false,"syncedMillis":1767268860000,
       "synced":"2026-01-01T12:01:00.000Z","childrenSyncedMillis":null,
       "childrenSynced":null,"changeIndex":1007,"xattrs":[],"stateIndex":1042,"node":"m1",
       "epoch":1,"ageMillis":0}
      """;

  private FileRoutes() {}

  static List<Route> of(ApiSources sources, ApiCalls calls) {
    return List.of(status(sources, calls), waitFor(sources, calls), list(sources), count(calls));
  }

  private static Route status(ApiSources sources, ApiCalls calls) {
    return Route.get(
            "/v1/status",
            "Returns the entry at a path, like `fs stat`.",
            ReadFields.after(
                Field.PATH,
                optional(
                    "access",
                    Field.Type.TEXT,
                    "Fails with PERMISSION_DENIED unless the caller has these rights on the entry, such"
                        + " as `rw` or `r-x`."),
                optional(
                    "readsSplit",
                    Field.Type.FLAG,
                    "The caller reads a part of the file, as planned from a listing. Fails with"
                        + " OUT_OF_SYNC if that listing was stale."),
                StatusResource.VERIFIES,
                StatusResource.CONFIRM_ABSENCE),
            new StatusResource(sources.calls(), calls))
        .returns(FileSchemas.STATUS)
        .example("path=/data/a.csv", STATUS_EXAMPLE);
  }

  private static Route waitFor(ApiSources sources, ApiCalls calls) {
    return Route.get(
            "/v1/wait",
            "Waits until a path exists and is complete, like `fs wait`, and returns its entry."
                + " At the timeout, it fails with NOT_FOUND.",
            List.of(
                Field.PATH,
                optional(
                    "timeout",
                    Field.Type.DURATION,
                    "How long to wait: 30s by default. 0 checks once, and `never` sets no limit.")),
            new WaitResource(sources.calls(), calls))
        .returns(FileSchemas.STATUS)
        .example("path=/data/a.csv&timeout=50s", STATUS_EXAMPLE);
  }

  private static Route list(ApiSources sources) {
    return Route.stream(
            "/v1/list",
            "Lists a directory, or a single file, like `fs ls`. Entries are sorted by the"
                + " UTF-8 bytes of their names. With the header `Accept: "
                + Frames.MEDIA_TYPE
                + "`, they are sent as blocks instead of lines.",
            ReadFields.after(
                Field.PATH,
                Field.RECURSIVE,
                optional("limit", Field.Type.NUMBER, "The maximum number of entries."),
                optional(
                        "startAfter",
                        Field.Type.TEXT,
                        "Begins after this entry, given as a name or an absolute path. The listing syncs"
                            + " like any other.")
                    .alsoNamed("start-after"),
                optional(
                    "after",
                    Field.Type.TEXT,
                    "Like `startAfter`, but resumes a listing. It syncs again only in a large directory, and not with `recursive` or `pattern`."),
                optional(
                    "prefix",
                    Field.Type.TEXT,
                    "Only the entries whose names begin with this text. Not with `recursive`."),
                optional(
                    "pattern",
                    Field.Type.TEXT,
                    "Only the entries below the path that match this pattern or its first components,"
                        + " such as `day=*/*.csv`. With `recursive`, also everything below each match."),
                optional(
                    "skipRefused",
                    Field.Type.FLAG,
                    "With `pattern`: continues after a subdirectory that the caller or the master may"
                        + " not list, instead of failing."),
                optional(
                    "fields",
                    Field.Type.TEXT,
                    "The fields of each entry, separated by commas. `path` is always included; all"
                        + " other fields are left out unless they are named."),
                optional(
                    "allowNewerView",
                    Field.Type.FLAG,
                    "If the listing's view expires, continues on a newer state instead of"
                        + " failing.")),
            new ListResource(sources.calls()))
        .returns(FileSchemas.ENTRY, FileSchemas.LIST_END)
        .example(
            "path=/data&limit=1",
            """
            {"path":"/data/a.csv","type":"file","id":17,"size":1024,"childCount":null,
             "owner":"alice","group":"staff","mode":"0644","modifiedMillis":1767268800000,
             "modified":"2026-01-01T12:00:00.000Z","changedMillis":1767268860000,
             "changed":"2026-01-01T12:01:00.000Z","createdMillis":1767268860000,
             "created":"2026-01-01T12:01:00.000Z","incomplete":false,"mountPoint":false,
             "syncedMillis":null,"synced":null,"childrenSyncedMillis":null,
             "childrenSynced":null,"changeIndex":1007,"xattrs":[]}
            """,
            """
            {"end":true,"entries":1,"truncated":true,"resumed":false,"stateIndex":1042,
             "node":"m1","epoch":1,"ageMillis":0}
            """);
  }

  private static Route count(ApiCalls calls) {
    return Route.get(
            "/v1/count",
            "Counts the files, directories and bytes that are loaded below a path, like"
                + " `fs count`.",
            ReadFields.after(
                Field.PATH,
                optional(
                    "largest",
                    Field.Type.NUMBER,
                    "Also returns this many of the directory's entries, those with the most bytes."
                        + " At most 1000."),
                optional(
                    "skipUnreadable",
                    Field.Type.FLAG,
                    "Leaves out the contents of directories below the path that the caller may not"
                        + " list, instead of failing."),
                optional(
                    "skipSync",
                    Field.Type.FLAG,
                    "Counts what is loaded without any request to a store, even if the subtree is"
                        + " due or invalidated.")),
            new CountResource(calls))
        .returns(FileSchemas.COUNT)
        .example(
            "path=/data",
            """
            {"path":"/data","directories":3,"files":120,"bytes":5242880,"stateIndex":1042,
             "node":"m1","epoch":1,"ageMillis":0}
            """);
  }
}
