package io.cadastre.server.api.http;

import static org.awaitility.Awaitility.await;

import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The installed Chromium without a window, driven by its DevTools protocol. It reaches this machine
 * only. Used by one thread.
 */
public final class Chromium implements AutoCloseable {

  private final Path profile;
  private final Process process;
  private final WebSocket socket;
  private final Map<Long, CompletableFuture<Map<?, ?>>> answers = new ConcurrentHashMap<>();
  private long last;

  public Chromium(String address, String... options) throws Exception {
    profile = Files.createTempDirectory("chromium");
    List<String> command =
        new ArrayList<>(
            List.of(
                Tool.CHROMIUM.path().toString(),
                "--headless",
                "--disable-gpu",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--window-size=1200,900",
                "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    command.addAll(List.of(options));
    command.add(address);
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("output").toFile())
            .start();
    Path port = profile.resolve("DevToolsActivePort");
    await().atMost(Waits.TIMEOUT).until(() -> Files.exists(port) && Files.size(port) > 0);
    URI pages = URI.create("http://127.0.0.1:" + Files.readAllLines(port).get(0) + "/json/list");
    HttpClient http = HttpClient.newHttpClient();
    String place =
        await().atMost(Waits.TIMEOUT).until(() -> page(http, pages), text -> !text.isEmpty());
    socket = http.newWebSocketBuilder().buildAsync(URI.create(place), new Listener()).join();
  }

  private static String page(HttpClient http, URI pages) throws Exception {
    String list =
        http.send(HttpRequest.newBuilder(pages).build(), HttpResponse.BodyHandlers.ofString())
            .body();
    return ((List<?>) JsonReader.read(list))
        .stream()
            .map(page -> (Map<?, ?>) page)
            .filter(page -> page.get("type").equals("page"))
            .map(page -> (String) page.get("webSocketDebuggerUrl"))
            .findFirst()
            .orElse("");
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean whole) {
      text.append(part);
      if (whole) {
        Map<?, ?> message = (Map<?, ?>) JsonReader.read(text.toString());
        text.setLength(0);
        if (message.get("id") instanceof Long id) {
          answers.remove(id).complete(message);
        }
      }
      from.request(1);
      return null;
    }
  }

  private Map<?, ?> send(String method, Json parameters) {
    long id = ++last;
    CompletableFuture<Map<?, ?>> answer = new CompletableFuture<>();
    answers.put(id, answer);
    Json message = Json.object().put("id", id).put("method", method).put("params", parameters);
    socket.sendText(message.toString(), true).join();
    return (Map<?, ?>)
        answer.orTimeout(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).join().get("result");
  }

  /** The value of an expression or of its promise; null if it fails. */
  Object value(String expression) {
    Map<?, ?> answer =
        send(
            "Runtime.evaluate",
            Json.object()
                .put("expression", expression)
                .put("returnByValue", true)
                .put("awaitPromise", true));
    // There is no answer while the page is being loaded.
    return answer == null ? null : ((Map<?, ?>) answer.get("result")).get("value");
  }

  /** Waits until an expression is true. */
  public void waitFor(String expression) {
    try {
      await().atMost(Waits.TIMEOUT).until(() -> Boolean.TRUE.equals(value(expression)));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(expression + " is not true for:\n" + text("body"), e);
    }
  }

  /** Waits until an element contains this text. */
  void waitForText(String selector, String text) {
    waitFor(elements(selector) + ".some(one => one.textContent.includes(" + literal(text) + "))");
  }

  /** The text of all such elements, one on each line. */
  String text(String selector) {
    return (String) value(elements(selector) + ".map(one => one.textContent).join('\\n')");
  }

  private static String elements(String selector) {
    return "[...document.querySelectorAll(" + literal(selector) + ")]";
  }

  private static String literal(String text) {
    return Json.object().put("text", text).toString().replaceFirst("\\{\"text\":(.*)}", "$1");
  }

  /** Waits for an element with this text, and clicks it. */
  void click(String selector, String text) {
    String element = elements(selector) + ".find(one => one.textContent === " + literal(text) + ")";
    // In one step, as the page may be drawn anew between two.
    waitFor(element + ".click(), true");
  }

  /** Replaces the text of the focused field. */
  void type(String text) {
    value("document.activeElement.select()");
    send("Input.insertText", Json.object().put("text", text));
  }

  /** Sets the width of the viewport, and the color scheme: light or dark. */
  void emulate(int width, String scheme) {
    send(
        "Emulation.setDeviceMetricsOverride",
        Json.object()
            .put("width", width)
            .put("height", 800)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
    Json feature = Json.object().put("name", "prefers-color-scheme").put("value", scheme);
    send("Emulation.setEmulatedMedia", Json.object().put("features", List.of(feature)));
  }

  /** Presses and releases Tab, Enter or Escape. */
  void press(String key) {
    int code = Map.of("Tab", 9, "Enter", 13, "Escape", 27).get(key);
    for (String type : List.of("rawKeyDown", "char", "keyUp")) {
      send(
          "Input.dispatchKeyEvent",
          Json.object()
              .put("type", type)
              .put("key", key)
              .put("text", key.equals("Enter") && type.equals("char") ? "\r" : "")
              .put("windowsVirtualKeyCode", code));
    }
  }

  /** Its helper processes may write into the profile for a moment after the first one has ended. */
  @Override
  public void close() {
    socket.abort();
    List<ProcessHandle> helpers = process.descendants().toList();
    process.destroyForcibly();
    helpers.forEach(ProcessHandle::destroyForcibly);
    await()
        .atMost(Waits.TIMEOUT)
        .ignoreExceptionsMatching(
            failure -> failure instanceof IOException || failure instanceof UncheckedIOException)
        .until(() -> {
          Trees.delete(profile);
          return !process.isAlive();
        });
  }
}
