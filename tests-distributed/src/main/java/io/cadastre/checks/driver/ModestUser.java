package io.cadastre.checks.driver;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The other user of greedy-caller: makes one call at a time, and never retries.
 *
 * <p>Arguments: `prepare`, `measure` or `control`, the client port, the HTTP port, and for
 * `measure` the number of rounds. Prints `name value` lines.
 */
public final class ModestUser {
  static final String LARGE = "/large";
  static final String SMALL = "/small";
  static final String SCRATCH = "/scratch";
  private static final int LARGE_ENTRIES = 30_000;
  private static final int SMALL_ENTRIES = 20;
  private static final int WARM_UP_ROUNDS = 50;
  private static final int CONTROL_ATTEMPTS = 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private enum Call {
    STAT,
    LIST,
    COUNT,
    MKDIR
  }

  private final String user;
  private final MetadataClient client;
  private final int httpPort;

  private ModestUser(String user, MetadataClient client, int httpPort) {
    this.user = user;
    this.client = client;
    this.httpPort = httpPort;
  }

  public static void main(String[] args) {
    String user =
        switch (args[0]) {
          case "prepare" -> System.getProperty("user.name");
          case "control" -> GreedyUser.NAME;
          default -> "modest";
        };
    try (MetadataClient client =
        MetadataClient.builder()
            .masters("127.0.0.1:" + args[1])
            .user(user)
            .groups(List::of)
            .callTimeout(TIMEOUT)
            .silentAfter(TIMEOUT)
            .retries(args[0].equals("prepare"))
            .build()) {
      ModestUser modest = new ModestUser(user, client, Integer.parseInt(args[2]));
      switch (args[0]) {
        case "prepare" -> modest.prepare();
        case "control" -> modest.control();
        default -> {
          modest.measure("grpc", Integer.parseInt(args[3]));
          modest.measure("http", Integer.parseInt(args[3]));
        }
      }
    }
  }

  private void prepare() {
    for (String directory : List.of(LARGE, SMALL, SCRATCH)) {
      client.createDirectory(directory);
      client.setAttributes(directory, AttributeChanges.NONE.mode(0777));
    }
    fill(SMALL, 0, SMALL_ENTRIES);
    for (int from = 0; from < LARGE_ENTRIES; from += 1_000) {
      fill(LARGE, from, from + 1_000);
    }
  }

  private void fill(String directory, int from, int to) {
    client
        .batch(
            IntStream.range(from, to)
                .mapToObj(i -> directory + "/" + i + "x".repeat(240))
                .map(path -> Operation.createDirectory(path, DirectoryOptions.DEFAULT))
                .toList())
        .forEach(CompletableFuture::join);
  }

  private void control() {
    System.out.println("grpc_refused " + isRefused(() -> overGrpc(Call.LIST)));
    System.out.println("http_refused " + isRefused(() -> overHttp(Call.LIST)));
  }

  /** An attempt can get the view of a stalled listing that the master has just disconnected. */
  private boolean isRefused(Supplier<String> listing) {
    String expected = "too many open listings for user '" + user + "'";
    return Stream.generate(listing).limit(CONTROL_ATTEMPTS).anyMatch(e -> e.contains(expected));
  }

  private void measure(String protocol, int rounds) {
    record Sample(Call call, long nanos) {}
    List<Sample> samples = new ArrayList<>();
    int failed = 0;
    for (int round = -WARM_UP_ROUNDS; round < rounds && failed == 0; round++) {
      for (Call call : Call.values()) {
        long start = System.nanoTime();
        String error = protocol.equals("grpc") ? overGrpc(call) : overHttp(call);
        if (!error.isEmpty()) {
          failed++;
          System.out.println("FAILED " + call + " over " + protocol + ": " + error);
        }
        if (round >= 0 || failed > 0) {
          samples.add(new Sample(call, System.nanoTime() - start));
        }
      }
    }
    samples.sort(Comparator.comparingLong(Sample::nanos));
    Sample slowest = samples.get(samples.size() - 1);
    System.out.println(protocol + "_failed " + failed);
    for (int percent : List.of(50, 99)) {
      long nanos = samples.get(samples.size() * percent / 100).nanos();
      System.out.println(protocol + "_p" + percent + "_millis " + nanos / 1_000_000);
    }
    System.out.println(
        protocol + "_max_millis " + slowest.nanos() / 1_000_000 + " " + slowest.call());
  }

  private static String newDirectory() {
    return SCRATCH + "/modest-" + System.nanoTime();
  }

  /** Returns the error, or an empty string. */
  private String overGrpc(Call call) {
    try {
      switch (call) {
        case STAT -> client.getStatus(SMALL);
        case COUNT -> client.count(SMALL);
        case MKDIR -> client.createDirectory(newDirectory());
        case LIST -> {
          // A short listing without options takes no view, so it would not compete for one.
          try (ListStream pages = client.list(SMALL, ListOptions.DEFAULT.withRecursive(true))) {
            while (pages.hasNext()) {
              pages.next();
            }
          }
        }
      }
      return "";
    } catch (MetadataException e) {
      return e.code() + " " + e.getMessage();
    }
  }

  /** Returns the error, or an empty string. */
  private String overHttp(Call call) {
    String route =
        switch (call) {
          case STAT -> "status?path=" + SMALL;
          case LIST -> "list?path=" + SMALL;
          case COUNT -> "count?path=" + SMALL;
          case MKDIR -> "mkdir";
        };
    try {
      HttpURLConnection request =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + httpPort + "/v1/" + route).toURL().openConnection();
      request.setReadTimeout((int) TIMEOUT.toMillis());
      request.setRequestProperty("Cadastre-User", user);
      if (call == Call.MKDIR) {
        request.setRequestProperty("Content-Type", "application/json");
        request.setDoOutput(true);
        String body = "{\"path\":\"" + newDirectory() + "\"}";
        request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      int status = request.getResponseCode();
      try (InputStream in = status < 400 ? request.getInputStream() : request.getErrorStream()) {
        String body = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        boolean complete = call != Call.LIST || body.contains("\"end\":true");
        return status < 300 && complete ? "" : status + " " + body;
      }
    } catch (IOException e) {
      return e.toString();
    }
  }
}
