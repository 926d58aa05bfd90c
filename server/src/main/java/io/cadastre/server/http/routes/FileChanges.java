package io.cadastre.server.http.routes;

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
import io.cadastre.server.http.request.ApiExchange;
import io.cadastre.server.http.request.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What changes of files and directories ask for, and what they tell when they are done. */
final class FileChanges {
  private FileChanges() {}

  private static List<Xattr> xattrs(Arguments arguments) {
    List<Xattr> xattrs = new ArrayList<>();
    for (Map.Entry<String, String> xattr : arguments.map("xattrs").entrySet()) {
      xattrs.add(
          Xattr.newBuilder()
              .setName(xattr.getKey())
              .setValue(ByteString.copyFromUtf8(xattr.getValue()))
              .build());
    }
    return xattrs;
  }

  static CallRequest.Builder mkdir(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    CreateDirectory.Builder create =
        CreateDirectory.newBuilder()
            .setPath(arguments.path("path").toString())
            .setParents(arguments.flag("parents"))
            .addAllXattrs(xattrs(arguments));
    arguments.mode("mode").ifPresent(create::setMode);
    arguments.mode("unmaskedMode").ifPresent(create::setUnmaskedMode);
    return CallRequest.newBuilder().setCreateDirectory(create);
  }

  static CallRequest.Builder create(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    CreateFile.Builder create =
        CreateFile.newBuilder()
            .setPath(arguments.path("path").toString())
            .setParents(arguments.flag("parents"))
            .setComplete(arguments.flag("complete"))
            .setOverwrite(arguments.flag("overwrite"))
            .addAllXattrs(xattrs(arguments));
    arguments.mode("mode").ifPresent(create::setMode);
    arguments.mode("unmaskedMode").ifPresent(create::setUnmaskedMode);
    return CallRequest.newBuilder().setCreateFile(create);
  }

  static CallRequest.Builder complete(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    CompleteFile.Builder complete =
        CompleteFile.newBuilder()
            .setPath(arguments.path("path").toString())
            .setInodeId(arguments.count("id").orElse(0L))
            .setOverwrite(arguments.flag("overwrite"));
    arguments.mode("mode").ifPresent(complete::setMode);
    arguments.count("size").ifPresent(complete::setSize);
    return CallRequest.newBuilder().setCompleteFile(complete);
  }

  static CallRequest.Builder abort(ApiExchange exchange) {
    return CallRequest.newBuilder()
        .setAbortUpload(
            AbortUpload.newBuilder().setPath(exchange.arguments().path("path").toString()));
  }

  static CallRequest.Builder delete(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    return CallRequest.newBuilder()
        .setDelete(
            Delete.newBuilder()
                .setPath(arguments.path("path").toString())
                .setRecursive(arguments.flag("recursive"))
                .setCadastreOnly(arguments.flag("cadastreOnly"))
                .setUnchecked(arguments.flag("unchecked"))
                .setFingerprint(arguments.text("fingerprint"))
                .setInodeId(arguments.count("id").orElse(0L)));
  }

  static CallRequest.Builder rename(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    return CallRequest.newBuilder()
        .setRename(
            Rename.newBuilder()
                .setSource(arguments.path("source").toString())
                .setDestination(arguments.path("destination").toString())
                .setOverwrite(arguments.flag("overwrite")));
  }

  static CallRequest.Builder attributes(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    String path = arguments.path("path").toString();
    if (arguments.flag("recursive")) {
      return tree(exchange, path);
    }
    SetAttributes.Builder set =
        SetAttributes.newBuilder()
            .setPath(path)
            .addAllSetXattrs(xattrs(arguments))
            .addAllRemoveXattrs(arguments.list("removeXattrs"));
    if (arguments.has("owner")) {
      set.setOwner(arguments.text("owner"));
    }
    if (arguments.has("group")) {
      set.setGroup(arguments.text("group"));
    }
    arguments.mode("mode").ifPresent(set::setMode);
    arguments.number("modifiedMillis").ifPresent(set::setMtimeMillis);
    arguments.count("size").ifPresent(set::setSize);
    exchange
        .header(Etags.IF_MATCH)
        .ifPresent(etag -> set.setIfChangeIndex(Etags.changeIndex(etag, exchange.groupId())));
    return CallRequest.newBuilder().setSetAttributes(set);
  }

  private static CallRequest.Builder tree(ApiExchange exchange, String path) {
    Arguments arguments = exchange.arguments();
    for (String name : List.of("modifiedMillis", "size", "xattrs", "removeXattrs")) {
      if (arguments.has(name)) {
        throw MetadataException.invalid(
            name, "is not allowed with recursive, which changes only owner, group and mode");
      }
    }
    return CallRequest.newBuilder()
        .setChangeTree(
            ChangeTree.newBuilder()
                .setPath(path)
                .setOwner(arguments.text("owner"))
                .setGroup(arguments.text("group"))
                .setMode(arguments.text("mode")));
  }

  /** The path, and the inode that is there. */
  static Json made(Arguments arguments, Done done) {
    Json json =
        Json.object()
            .put("path", arguments.path("path"))
            .put("id", done.getInodeId())
            .put("changed", done.getChanged())
            .putIfPresent("storeUri", done.getStoreUri());
    return done.getInheritsAcl() ? json.put("inheritsAcl", true) : json;
  }

  static Json deleted(Arguments arguments, Done done) {
    return Json.object().put("path", arguments.path("path")).put("deleted", done.getChanged());
  }

  static Json renamed(Arguments arguments, Done done) {
    return Json.object()
        .put("source", arguments.path("source"))
        .put("destination", arguments.path("destination"))
        .putIfPresent("notice", done.getNotice());
  }

  static Json changed(Arguments arguments, Done done) {
    Json json = Json.object().put("path", arguments.path("path")).put("changed", true);
    return done.getTaskId() == 0 ? json : json.put("taskId", done.getTaskId());
  }
}
