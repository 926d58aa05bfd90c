package io.cadastre.server.api.http.routes;

import static io.cadastre.server.api.http.request.Field.optional;
import static io.cadastre.server.api.http.request.Field.required;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.AbortUpload;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.ChangeTree;
import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.Rename;
import io.cadastre.core.api.proto.SetAttributes;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.Inputs;
import io.cadastre.server.api.http.request.Route;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The routes that change files and directories. */
final class FileChangeRoutes {
  private static final String MODE =
      "The permission bits as a string of octal digits, such as `\"0750\"`.";
  private static final String UNMASKED_MODE =
      "The mode before the caller's umask. Below a default ACL, it applies instead of `mode`.";
  private static final String BINARY_XATTRS = "binaryXattrs";
  private static final String XATTRS = "Extended attributes by name, such as user.team.";
  private static final String ID = "Succeeds only if the inode at the path has this id.";

  private FileChangeRoutes() {}

  static List<Route> of(ApiCalls calls) {
    return List.of(
        mkdir(calls),
        create(calls),
        complete(calls),
        abort(calls),
        delete(calls),
        rename(calls),
        attributes(calls));
  }

  private static Route mkdir(ApiCalls calls) {
    Inputs<CreateDirectory.Builder> inputs =
        new Inputs<>(CreateDirectory::newBuilder)
            .path(Field.PATH, CreateDirectory.Builder::setPath)
            .flag(
                "parents",
                "Creates missing parent directories, and succeeds if the directory already exists.",
                CreateDirectory.Builder::setParents)
            .flag(
                "forFiles",
                "The directory is only for files that the caller is about to write. In a bucket,"
                    + " the first of them replaces its marker.",
                CreateDirectory.Builder::setForFiles)
            .mode("mode", MODE, CreateDirectory.Builder::setMode)
            .mode("unmaskedMode", UNMASKED_MODE, CreateDirectory.Builder::setUnmaskedMode)
            .map("xattrs", XATTRS, (request, xattrs) -> request.addAllXattrs(xattrs(xattrs)));
    return Route.post(
            "/v1/mkdir",
            "Creates a directory, like `fs mkdir`.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange ->
                    CallRequest.newBuilder().setCreateDirectory(inputs.read(exchange.arguments())),
                FileChangeRoutes::made))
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
    Inputs<CreateFile.Builder> inputs =
        new Inputs<>(CreateFile::newBuilder)
            .path(Field.PATH, CreateFile.Builder::setPath)
            .flag("parents", "Creates missing parent directories.", CreateFile.Builder::setParents)
            .mode("mode", MODE, CreateFile.Builder::setMode)
            .mode("unmaskedMode", UNMASKED_MODE, CreateFile.Builder::setUnmaskedMode)
            .map("xattrs", XATTRS, (request, xattrs) -> request.addAllXattrs(xattrs(xattrs)))
            .flag(
                "complete",
                "Also completes the file, with size 0. Only outside mounts.",
                CreateFile.Builder::setComplete)
            .flag(
                "overwrite",
                "In an object store: checks permissions and creates parents, but creates no"
                    + " entry (`id` is 0) and keeps an existing file. In other stores: an existing"
                    + " file gives 403 instead of 409 if the caller may not write it.",
                CreateFile.Builder::setOverwrite);
    return Route.post(
            "/v1/create",
            "Creates an incomplete file, like `fs create`. On a mount, write the bytes to"
                + " the returned `storeUri`, then complete the file.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange ->
                    CallRequest.newBuilder().setCreateFile(inputs.read(exchange.arguments())),
                FileChangeRoutes::made))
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
    Inputs<CompleteFile.Builder> inputs =
        new Inputs<>(CompleteFile::newBuilder)
            .path(Field.PATH, CompleteFile.Builder::setPath)
            .count("size", "The size in bytes. Only outside mounts.", CompleteFile.Builder::setSize)
            .count("id", ID, CompleteFile.Builder::setInodeId)
            .flag(
                "overwrite",
                "Only in an object store: creates or replaces the entry from the current"
                    + " object. Not allowed with `id` or `size`.",
                CompleteFile.Builder::setOverwrite)
            .mode(
                "mode",
                "With `overwrite`: the mode of the new entry. Without it, a replaced file"
                    + " keeps its owner, group and mode.",
                CompleteFile.Builder::setMode)
            .flag(
                "opened",
                "The writer has only created its file in HDFS or on a disk. The entry stays"
                    + " incomplete, but hides no file that replaces that one.",
                CompleteFile.Builder::setOpened);
    return Route.post(
            "/v1/complete",
            "Completes a file, like `fs complete`. On a mount, its size is read from the"
                + " store.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange ->
                    CallRequest.newBuilder().setCompleteFile(inputs.read(exchange.arguments())),
                FileChangeRoutes::made))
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
    Inputs<AbortUpload.Builder> inputs =
        new Inputs<>(AbortUpload::newBuilder).path(Field.PATH, AbortUpload.Builder::setPath);
    return Route.post(
            "/v1/abort",
            "Ends an upload that `/v1/create` with `overwrite` has begun in an object store, so that"
                + " reads stop checking its key. Send it only if the object can no longer appear.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange ->
                    CallRequest.newBuilder().setAbortUpload(inputs.read(exchange.arguments())),
                FileChangeRoutes::made))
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
    Inputs<Delete.Builder> inputs =
        new Inputs<>(Delete::newBuilder)
            .path(Field.PATH, Delete.Builder::setPath)
            .flag("recursive", Field.RECURSIVE.description(), Delete.Builder::setRecursive)
            .flag(
                "cadastreOnly",
                "Removes the entry but leaves the store unchanged. A later sync loads it again.",
                Delete.Builder::setCadastreOnly)
            .flag(
                "unchecked",
                "Does not compare the path with its store first.",
                Delete.Builder::setUnchecked)
            .text(
                "fingerprint",
                "Fails with INODE_CHANGED unless the file still has the contents that it had"
                    + " when its status showed this fingerprint.",
                Delete.Builder::setFingerprint)
            .count("id", ID, Delete.Builder::setInodeId);
    return Route.post(
            "/v1/delete",
            "Deletes a file or directory, like `fs rm`, without asking for confirmation.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange -> CallRequest.newBuilder().setDelete(inputs.read(exchange.arguments())),
                FileChangeRoutes::deleted))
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
    Inputs<Rename.Builder> inputs =
        new Inputs<>(Rename::newBuilder)
            .path(
                required("source", Field.Type.PATH, "The absolute path to rename."),
                Rename.Builder::setSource)
            .path(
                required("destination", Field.Type.PATH, "The new absolute path."),
                Rename.Builder::setDestination)
            .flag(
                "overwrite",
                "Replaces an existing file, or replaces an empty directory with a directory.",
                Rename.Builder::setOverwrite);
    return Route.post(
            "/v1/rename",
            "Renames a file or directory, like `fs mv -T`.",
            inputs.fields(),
            new ChangeResource(
                calls,
                exchange -> CallRequest.newBuilder().setRename(inputs.read(exchange.arguments())),
                FileChangeRoutes::renamed))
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
    Inputs<SetAttributes.Builder> inputs =
        new Inputs<>(SetAttributes::newBuilder)
            .path(Field.PATH, SetAttributes.Builder::setPath)
            .text("owner", "The new owner.", SetAttributes.Builder::setOwner)
            .text("group", "The new group.", SetAttributes.Builder::setGroup)
            .mode("mode", MODE, SetAttributes.Builder::setMode)
            .number(
                "modifiedMillis",
                "The new modification time, in Unix milliseconds.",
                SetAttributes.Builder::setMtimeMillis)
            .count(
                "size",
                "The new size in bytes. Only outside mounts.",
                SetAttributes.Builder::setSize)
            .map("xattrs", XATTRS, (request, xattrs) -> request.addAllSetXattrs(xattrs(xattrs)))
            .map(
                BINARY_XATTRS,
                "Like `xattrs`, with each value in Base64.",
                (request, xattrs) ->
                    request.addAllSetXattrs(xattrs(xattrs, FileChangeRoutes::decoded)))
            .list(
                "removeXattrs",
                "The names of extended attributes to remove.",
                SetAttributes.Builder::addAllRemoveXattrs)
            .selector(
                optional(
                    "recursive",
                    Field.Type.FLAG,
                    "Changes the owner, group and mode of the whole subtree in a background task."
                        + " The response has its `taskId`, and `/v1/loads` shows its progress."));
    return Route.post(
            "/v1/attributes",
            "Changes attributes, like `fs chmod`, `chown`, `touch` and `xattr`. With the"
                + " ETag of a status in `If-Match`, it succeeds only if the inode is unchanged.",
            inputs.fields(),
            new ChangeResource(
                calls, exchange -> attributesRequest(exchange, inputs), FileChangeRoutes::changed))
        .returns(FileSchemas.ATTRIBUTES_SET)
        .example(
            """
            {"path":"/data/a.csv","mode":"0640"}
            """,
            """
            {"path":"/data/a.csv","changed":true,"repeated":false,"stateIndex":1043}
            """);
  }

  private static List<Xattr> xattrs(Map<String, String> values) {
    return xattrs(values, ByteString::copyFromUtf8);
  }

  private static List<Xattr> xattrs(
      Map<String, String> values, Function<String, ByteString> bytes) {
    return values.entrySet().stream()
        .map(xattr ->
            Xattr.newBuilder()
                .setName(xattr.getKey())
                .setValue(bytes.apply(xattr.getValue()))
                .build())
        .toList();
  }

  private static ByteString decoded(String base64) {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(BINARY_XATTRS, "expected Base64: " + e.getMessage());
    }
  }

  private static CallRequest.Builder attributesRequest(
      ApiExchange exchange, Inputs<SetAttributes.Builder> inputs) {
    if (exchange.arguments().flag("recursive")) {
      return tree(exchange.arguments());
    }
    SetAttributes.Builder set = inputs.read(exchange.arguments());
    exchange
        .header(Etags.IF_MATCH)
        .ifPresent(etag -> set.setIfChangeIndex(Etags.changeIndex(etag, exchange.groupId())));
    return CallRequest.newBuilder().setSetAttributes(set);
  }

  private static CallRequest.Builder tree(Arguments arguments) {
    for (String name : List.of("modifiedMillis", "size", "xattrs", BINARY_XATTRS, "removeXattrs")) {
      if (arguments.has(name)) {
        throw MetadataException.invalid(
            name, "is not allowed with recursive, which changes only owner, group and mode");
      }
    }
    return CallRequest.newBuilder()
        .setChangeTree(
            ChangeTree.newBuilder()
                .setPath(arguments.path("path").toString())
                .setOwner(arguments.text("owner"))
                .setGroup(arguments.text("group"))
                .setMode(arguments.text("mode")));
  }

  /** The response to a change that leaves an inode at the path. */
  private static Json made(Arguments arguments, Done done) {
    Json json =
        Json.object()
            .put("path", arguments.path("path"))
            .put("id", done.getInodeId())
            .put("changed", done.getChanged())
            .putIfPresent("storeUri", done.getStoreUri());
    return done.getInheritsAcl() ? json.put("inheritsAcl", true) : json;
  }

  private static Json deleted(Arguments arguments, Done done) {
    return Json.object().put("path", arguments.path("path")).put("deleted", done.getChanged());
  }

  private static Json renamed(Arguments arguments, Done done) {
    return Json.object()
        .put("source", arguments.path("source"))
        .put("destination", arguments.path("destination"))
        .putIfPresent("notice", done.getNotice());
  }

  private static Json changed(Arguments arguments, Done done) {
    Json json = Json.object().put("path", arguments.path("path")).put("changed", true);
    return done.getTaskId() == 0 ? json : json.put("taskId", done.getTaskId());
  }
}
