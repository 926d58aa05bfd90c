package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CheckMount;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.ListMounts;
import io.cadastre.core.api.proto.Mount;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.api.proto.Unmount;
import io.cadastre.core.api.proto.UpdateMount;
import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.MountJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The mount table, and its changes. */
record MountsResource(ApiCalls calls) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    calls.look(
        exchange,
        CallRequest.newBuilder()
            .setListMounts(ListMounts.newBuilder().setState(exchange.arguments().flag("state"))),
        response -> send(exchange, response));
  }

  private static void send(ApiExchange exchange, CallResponse response) {
    MountTable table = response.getMounts();
    Json json = Json.object().putAll("mounts", table.getMountsList(), MountJson::of);
    if (exchange.arguments().flag("state")) {
      json.putAll("gateways", table.getGatewaysList(), MountJson::of)
          .put("missingMasters", table.getMissingMastersList());
    }
    exchange.answer(HttpStatus.OK, json);
  }

  static CallRequest.Builder mount(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    Mount.Builder mount =
        Mount.newBuilder()
            .setPath(arguments.path("path").toString())
            .setStoreUri(arguments.text("storeUri"))
            .setWritable(arguments.flag("writable"))
            .setShared(arguments.flag("shared"))
            .addAllOptions(options(arguments));
    if (arguments.has("owner")) {
      mount.setOwner(arguments.text("owner"));
    }
    if (arguments.has("group")) {
      mount.setGroup(arguments.text("group"));
    }
    arguments.mode("mode").ifPresent(mount::setMode);
    return CallRequest.newBuilder().setMount(mount);
  }

  static Json mounted(Arguments arguments, Done done) {
    return Json.object()
        .put("path", arguments.path("path"))
        .put("storeUri", arguments.text("storeUri"))
        .putIfPresent("notice", done.getNotice())
        .putIfPresent("access", done.getAccess());
  }

  static CallRequest.Builder update(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    UpdateMount.Builder update =
        UpdateMount.newBuilder()
            .addAllSetOptions(options(arguments))
            .addAllRemoveOptions(arguments.list("removeOptions"))
            .setAcceptRoot(arguments.flag("acceptRoot"))
            .setActivate(arguments.flag("activate"));
    if (arguments.has("writable")) {
      update.setWritable(arguments.flag("writable"));
    }
    if (update.build().equals(UpdateMount.getDefaultInstance())) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT,
          "Nothing to change; expected writable, options, removeOptions, acceptRoot or activate");
    }
    return CallRequest.newBuilder()
        .setUpdateMount(update.setPath(arguments.path("path").toString()));
  }

  static Json updated(Arguments arguments, Done done) {
    return Json.object()
        .put("path", arguments.path("path"))
        .put("changed", done.getChanged())
        .putIfPresent("notice", done.getNotice());
  }

  static CallRequest.Builder unmount(ApiExchange exchange) {
    return CallRequest.newBuilder()
        .setUnmount(Unmount.newBuilder().setPath(exchange.arguments().path("path").toString()));
  }

  static Json unmounted(Arguments arguments, Done done) {
    return Json.object().put("path", arguments.path("path")).put("unmounted", true);
  }

  static void check(ApiCalls calls, ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    CheckMount.Builder check =
        CheckMount.newBuilder()
            .setPath(arguments.has("path") ? arguments.path("path").toString() : "")
            .setStoreUri(arguments.has("storeUri") ? arguments.text("storeUri") : "")
            .setWritable(arguments.flag("writable"))
            .addAllOptions(options(arguments))
            .setTestWrites(arguments.flag("testWrites"))
            .setTestUser(arguments.has("testUser") ? arguments.text("testUser") : "")
            .setPolicyOnly(arguments.flag("policyOnly"));
    calls.look(
        exchange,
        CallRequest.newBuilder()
            .setCheckMount(check)
            .setTimeoutMillis(ReadFields.timeoutMillis(arguments)),
        response -> exchange.answer(HttpStatus.OK, MountJson.of(response.getMountCheck())));
  }

  private static List<MountOption> options(Arguments arguments) {
    BareNumbers.checkStoreOptions(arguments.map("options"));
    return arguments.map("options").entrySet().stream()
        .map(
            option -> MountOption.newBuilder().setName(option.getKey()).setValue(option.getValue()))
        .map(MountOption.Builder::build)
        .toList();
  }
}
