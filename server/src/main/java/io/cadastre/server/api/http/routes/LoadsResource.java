package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CancelTask;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.ListTasks;
import io.cadastre.core.api.proto.StartLoad;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.LoadJson;
import io.cadastre.core.json.RunningChangeJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;

/** Loads, schedules, and what is held back. */
record LoadsResource(ApiCalls calls) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    ListTasks.Builder list =
        ListTasks.newBuilder()
            .setTaskId(arguments.count("id").orElse(0L))
            .setEndedMax((int) Math.min(Integer.MAX_VALUE, arguments.count("ended").orElse(0L)));
    calls.look(
        exchange,
        CallRequest.newBuilder().setListTasks(list),
        response -> send(exchange, response.getTasks()));
  }

  private static void send(ApiExchange exchange, TaskList tasks) {
    exchange.answer(
        HttpStatus.OK,
        Json.object()
            .putAll("loads", tasks.getTasksList(), LoadJson::of)
            .putAll("suspects", tasks.getGuardedList(), LoadJson::suspect)
            .putAll("schedules", tasks.getSchedulesList(), LoadJson::of)
            .putAll("changes", tasks.getChangesList(), RunningChangeJson::of));
  }

  static CallRequest.Builder start(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    return CallRequest.newBuilder()
        .setStartLoad(
            StartLoad.newBuilder()
                .setPath(arguments.path("path").toString())
                .setRecursive(arguments.flag("recursive"))
                .setForce(arguments.flag("force")));
  }

  static Json started(Arguments arguments, Done done) {
    return Json.object().put("path", arguments.path("path")).put("taskId", done.getTaskId());
  }

  static CallRequest.Builder cancel(ApiExchange exchange) {
    return CallRequest.newBuilder()
        .setCancelTask(
            CancelTask.newBuilder().setTaskId(exchange.arguments().count("id").orElse(0L)));
  }

  static Json cancelled(Arguments arguments, Done done) {
    return Json.object()
        .put("taskId", arguments.count("id").orElse(0L))
        .put("cancelled", done.getChanged());
  }
}
