package io.cadastre.checks.driver;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The writers of http-changes: each makes a directory or renames the last one, at any master, and
 * sends the same request again until it is answered. A change that was lost or made twice makes a
 * later one fail, or shows in the listing at the end.
 *
 * <p>Arguments: HTTP ports with commas, writers, a file whose presence ends them, and how many
 * changes they make at least. Prints `name value` lines.
 */
public final class HttpChanges {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Pattern PATH = Pattern.compile("\\{\"path\":\"([^\"]*)\"");

  private static final HttpClient HTTP =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
  private static final AtomicLong SENT = new AtomicLong();
  private static final AtomicLong CHANGES = new AtomicLong();
  private static final AtomicLong REPEATED = new AtomicLong();
  private static final AtomicLong WRONG = new AtomicLong();
  private static final AtomicLong CUT = new AtomicLong();

  private final String[] ports;
  private final String top;
  private final Path end;
  private final long minChanges;
  private final Random random;
  private final long client;
  private final Set<String> expected = new TreeSet<>();

  private HttpChanges(String[] ports, int writer, Path end, long minChanges) {
    this.ports = ports;
    this.top = "/http-changes/w" + writer;
    this.end = end;
    this.minChanges = minChanges;
    this.random = new Random(writer);
    this.client = System.nanoTime() * 31 + writer;
  }

  public static void main(String[] args) throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(args[1]); i++) {
      HttpChanges writer =
          new HttpChanges(args[0].split(","), i, Path.of(args[2]), Long.parseLong(args[3]));
      threads.add(new Thread(writer::run));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.println("changes " + CHANGES);
    System.out.println("sent " + SENT);
    System.out.println("repeated " + REPEATED);
    System.out.println("cut_listings " + CUT);
    System.out.println("wrong " + WRONG);
  }

  private void run() {
    change(1, "mkdir", "{\"path\":\"" + top + "\",\"parents\":true}");
    String last = null;
    for (int i = 2; !isOver(); i++) {
      String name = top + "/n" + i;
      if (last == null || random.nextInt(20) == 0) {
        change(i, "mkdir", "{\"path\":\"" + name + "\"}");
      } else {
        change(i, "rename", "{\"source\":\"" + last + "\",\"destination\":\"" + name + "\"}");
        expected.remove(last);
      }
      expected.add(name);
      last = name;
    }
    Set<String> found = list();
    if (!found.equals(expected)) {
      wrong("listing of " + top + ": " + found.size() + " entries instead of " + expected.size());
    }
  }

  /** The script removes the directory of the file when it ends early. */
  private boolean isOver() {
    return (Files.exists(end) && CHANGES.get() >= minChanges) || !Files.exists(end.getParent());
  }

  private static void wrong(String what) {
    WRONG.incrementAndGet();
    System.out.println("# " + what);
  }

  private HttpRequest.Builder to(String place) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + ports[random.nextInt(ports.length)] + place))
        .header("Cadastre-User", System.getProperty("user.name"))
        .timeout(PATIENCE);
  }

  private void change(long sequence, String route, String body) {
    String id = System.currentTimeMillis() + "-" + Long.toUnsignedString(client) + "-" + sequence;
    while (true) {
      HttpResponse<String> answer =
          send(
              to("/v1/" + route)
                  .header("Content-Type", "application/json")
                  .header("Operation-Id", id)
                  .POST(HttpRequest.BodyPublishers.ofString(body)));
      if (answer != null && answer.statusCode() != 429 && answer.statusCode() < 500) {
        if (answer.statusCode() != 200) {
          wrong(route + " " + body + ": " + answer.body().trim());
        } else if (answer.body().contains("\"repeated\":true")) {
          REPEATED.incrementAndGet();
        }
        CHANGES.incrementAndGet();
        return;
      }
      pause();
    }
  }

  /** Null if no answer came. */
  private static HttpResponse<String> send(HttpRequest.Builder request) {
    SENT.incrementAndGet();
    try {
      return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      return null;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(50);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Set<String> list() {
    while (true) {
      HttpResponse<String> answer = send(to("/v1/list?path=" + top).GET());
      if (answer != null && answer.statusCode() == 200) {
        if (answer.body().contains("\n{\"end\":true")
            || answer.body().startsWith("{\"end\":true")) {
          Set<String> paths = new TreeSet<>();
          answer
              .body()
              .lines()
              .forEach(line -> {
                Matcher path = PATH.matcher(line);
                if (path.lookingAt()) {
                  paths.add(path.group(1));
                }
              });
          return paths;
        }
        CUT.incrementAndGet();
      }
      pause();
    }
  }
}
