package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Field.optional;
import static io.cadastre.server.http.request.Field.required;

import io.cadastre.core.block.Frames;
import io.cadastre.server.http.request.ApiCalls;
import io.cadastre.server.http.request.Field;
import io.cadastre.server.http.request.ReadFields;
import io.cadastre.server.http.request.Route;
import java.util.List;

/** The routes that read and change files and directories. */
final class FileRoutes {
  private static final Field MODE =
      optional(
          "mode",
          Field.Type.MODE,
          "The permission bits as a string of octal digits, such as `\"0750\"`.");
  private static final Field UNMASKED_MODE =
      optional(
          "unmaskedMode",
          Field.Type.MODE,
          "The mode before the caller's umask. Below a default ACL, it applies instead of `mode`.");
  private static final Field XATTRS =
      optional("xattrs", Field.Type.MAP, "Extended attributes by name, such as user.team.");
  private static final Field ID =
      optional("id", Field.Type.NUMBER, "Succeeds only if the inode at the path has this id.");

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
    return List.of(
        status(sources, calls),
        waitFor(sources, calls),
        list(sources),
        count(calls),
        mkdir(calls),
        create(calls),
        complete(calls),
        abort(calls),
        delete(calls),
        rename(calls),
        attributes(calls));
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
                        + " as `rw` or `r-x`.")),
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
                    "Like `startAfter`, but resumes a listing that has synced already, and"
                        + " does not sync again."),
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

  private static Route mkdir(ApiCalls calls) {
    return Route.post(
            "/v1/mkdir",
            "Creates a directory, like `fs mkdir`.",
            List.of(
                Field.PATH,
                optional(
                    "parents",
                    Field.Type.FLAG,
                    "Creates missing parent directories, and succeeds if the directory already"
                        + " exists."),
                MODE,
                UNMASKED_MODE,
                XATTRS),
            new ChangeResource(calls, FileChanges::mkdir, FileChanges::made))
        .returns(FileSchemas.WRITTEN)
        .example(
            """
                {"path":"/data/new","mode":"0750"}
                """,
            """
                {"path":"/data/new","id":18,"changed":true,"repeated":false,"stateIndex":1043}
                """);
  }

  private static Route create(ApiCalls calls) {
    return Route.post(
            "/v1/create",
            "Creates an incomplete file, like `fs create`. On a mount, write the bytes to"
                + " the returned `storeUri`, then complete the file.",
            List.of(
                Field.PATH,
                optional("parents", Field.Type.FLAG, "Creates missing parent directories."),
                MODE,
                UNMASKED_MODE,
                XATTRS,
                optional(
                    "complete",
                    Field.Type.FLAG,
                    "Also completes the file, with size 0. Only outside mounts."),
                optional(
                    "overwrite",
                    Field.Type.FLAG,
                    "In an object store: checks permissions and creates parents, but creates no"
                        + " entry (`id` is 0) and keeps an existing file. In other stores: an existing"
                        + " file gives 403 instead of 409 if the caller may not write it.")),
            new ChangeResource(calls, FileChanges::create, FileChanges::made))
        .returns(FileSchemas.WRITTEN)
        .example(
            """
                {"path":"/data/b.csv"}
                """,
            """
                {"path":"/data/b.csv","id":19,"changed":true,"storeUri":"s3://bucket/b.csv",
                 "repeated":false,"stateIndex":1043}
                """);
  }

  private static Route complete(ApiCalls calls) {
    return Route.post(
            "/v1/complete",
            "Completes a file, like `fs complete`. On a mount, its size is read from the"
                + " store.",
            List.of(
                Field.PATH,
                optional("size", Field.Type.NUMBER, "The size in bytes. Only outside mounts."),
                ID,
                optional(
                    "overwrite",
                    Field.Type.FLAG,
                    "Only in an object store: creates or replaces the entry from the current"
                        + " object. Not allowed with `id` or `size`."),
                optional(
                    "mode",
                    Field.Type.MODE,
                    "With `overwrite`: the mode of the new entry. Without it, a replaced file"
                        + " keeps its owner, group and mode.")),
            new ChangeResource(calls, FileChanges::complete, FileChanges::made))
        .returns(FileSchemas.WRITTEN)
        .example(
            """
                {"path":"/data/b.csv","id":19}
                """,
            """
                {"path":"/data/b.csv","id":19,"changed":true,"repeated":false,"stateIndex":1043}
                """);
  }

  private static Route abort(ApiCalls calls) {
    return Route.post(
            "/v1/abort",
            "Ends an upload that `/v1/create` with `overwrite` has begun in an object store, so that"
                + " reads stop checking its key. Send it only if the object can no longer appear.",
            List.of(Field.PATH),
            new ChangeResource(calls, FileChanges::abort, FileChanges::made))
        .returns(FileSchemas.WRITTEN)
        .example(
            """
                {"path":"/data/b.csv"}
                """,
            """
                {"path":"/data/b.csv","id":0,"changed":true,"repeated":false,"stateIndex":1043}
                """);
  }

  private static Route delete(ApiCalls calls) {
    return Route.post(
            "/v1/delete",
            "Deletes a file or directory, like `fs rm`, without asking for confirmation.",
            List.of(
                Field.PATH,
                Field.RECURSIVE,
                optional(
                    "cadastreOnly",
                    Field.Type.FLAG,
                    "Removes the entry but leaves the store unchanged. A later sync loads it"
                        + " again."),
                optional(
                    "unchecked",
                    Field.Type.FLAG,
                    "Does not compare the path with its store first."),
                optional(
                    "fingerprint",
                    Field.Type.TEXT,
                    "Fails with INODE_CHANGED unless the file still has the contents that it had"
                        + " when its status showed this fingerprint."),
                ID),
            new ChangeResource(calls, FileChanges::delete, FileChanges::deleted))
        .returns(FileSchemas.DELETED)
        .example(
            """
                {"path":"/data/old","recursive":true}
                """,
            """
                {"path":"/data/old","deleted":true,"repeated":false,"stateIndex":1043}
                """);
  }

  private static Route rename(ApiCalls calls) {
    return Route.post(
            "/v1/rename",
            "Renames a file or directory, like `fs mv -T`.",
            List.of(
                required("source", Field.Type.PATH, "The absolute path to rename."),
                required("destination", Field.Type.PATH, "The new absolute path."),
                optional(
                    "overwrite",
                    Field.Type.FLAG,
                    "Replaces an existing file, or replaces an empty directory with a directory.")),
            new ChangeResource(calls, FileChanges::rename, FileChanges::renamed))
        .returns(FileSchemas.RENAMED)
        .example(
            """
                {"source":"/data/b.csv","destination":"/data/c.csv"}
                """,
            """
                {"source":"/data/b.csv","destination":"/data/c.csv","repeated":false,
                 "stateIndex":1043}
                """);
  }

  private static Route attributes(ApiCalls calls) {
    return Route.post(
            "/v1/attributes",
            "Changes attributes, like `fs chmod`, `chown`, `touch` and `xattr`. With the"
                + " ETag of a status in `If-Match`, it succeeds only if the inode is unchanged.",
            List.of(
                Field.PATH,
                optional("owner", Field.Type.TEXT, "The new owner."),
                optional("group", Field.Type.TEXT, "The new group."),
                MODE,
                optional(
                    "modifiedMillis",
                    Field.Type.NUMBER,
                    "The new modification time, in Unix milliseconds."),
                optional("size", Field.Type.NUMBER, "The new size in bytes. Only outside mounts."),
                XATTRS,
                optional(
                    "removeXattrs", Field.Type.LIST, "The names of extended attributes to remove."),
                optional(
                    "recursive",
                    Field.Type.FLAG,
                    "Changes the owner, group and mode of the whole subtree in a background task."
                        + " The response has its `taskId`, and `/v1/loads` shows its progress.")),
            new ChangeResource(calls, FileChanges::attributes, FileChanges::changed))
        .returns(FileSchemas.ATTRIBUTES_SET)
        .example(
            """
                {"path":"/data/a.csv","mode":"0640"}
                """,
            """
                {"path":"/data/a.csv","changed":true,"repeated":false,"stateIndex":1043}
                """);
  }
}
