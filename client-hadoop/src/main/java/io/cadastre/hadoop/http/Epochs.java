package io.cadastre.hadoop.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Keeps a client away from masters that a recovery has replaced. It asks all masters for their
 * epoch before the first request, and never uses a lower epoch than the highest that it has seen.
 * Thread-safe.
 */
final class Epochs {
  private static final String HEADER = "Cadastre-Epoch";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  /** Masters of earlier releases send no header, and report their epoch in this response. */
  static final String PROBE = "/v1/status" + ClientVersion.QUERY + "&path=/&readLevel=local";

  /** How long the first request waits for the other masters, after one has answered. */
  static final long GRACE_MILLIS = 500;

  /** Sends {@link #PROBE} to a master. */
  interface Prober {
    Response probe(String master) throws IOException;
  }

  /** One history of a cluster; the ids are empty if the master does not report them. */
  private static final class Epoch {
    final long number;
    final String cluster;
    final String group;

    Epoch(long number, String cluster, String group) {
      this.number = number;
      this.cluster = cluster;
      this.group = group;
    }

    boolean isOfOtherCluster(Epoch other) {
      return differ(cluster, other.cluster);
    }

    boolean conflictsWith(Epoch other) {
      return !isOfOtherCluster(other) && number == other.number && differ(group, other.group);
    }

    private static boolean differ(String one, String other) {
      return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }
  }

  private final List<String> masters;
  private final Prober prober;
  private final long graceMillis;
  private final Object surveying = new Object();
  private volatile boolean surveyed;
  private volatile IOException olderMaster;

  // Guarded by this. A master leaves the map when a request to it fails: it may have restarted.
  private final Map<String, Epoch> reported = new HashMap<>();
  private Epoch highest = new Epoch(0, "", "");

  Epochs(List<String> masters, Prober prober, long graceMillis) {
    this.graceMillis = graceMillis;
    this.masters = masters;
    this.prober = prober;
    this.surveyed = masters.size() == 1;
  }

  /**
   * Asks all masters concurrently, once for the client.
   *
   * @throws IOException if two recoveries have reached the highest epoch, or if a master is older
   *     than this client. The others may forward to that one
   */
  void survey() throws IOException {
    if (surveyed) {
      return;
    }
    synchronized (surveying) {
      if (!surveyed) {
        olderMaster = null;
        probeAll();
        if (olderMaster != null) {
          throw olderMaster;
        }
        requireOneGroup();
        surveyed = true;
      }
    }
  }

  private void probeAll() throws IOException {
    CountDownLatch all = new CountDownLatch(masters.size());
    CountDownLatch first = new CountDownLatch(1);
    for (String master : masters) {
      Runnable task =
          () -> {
            boolean answered = false;
            try {
              answered = probe(master) == null;
            } finally {
              all.countDown();
              if (answered || all.getCount() == 0) {
                first.countDown();
              }
            }
          };
      new DaemonThreads("cadastre-epoch").newThread(task).start();
    }
    try {
      first.await();
      // A later response still counts when it arrives.
      boolean unused = all.await(graceMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("Interrupted").initCause(e);
    }
  }

  private synchronized void requireOneGroup() throws IOException {
    if (reported.values().stream().anyMatch(highest::conflictsWith)) {
      List<String> both = new ArrayList<>(reported.keySet());
      both.removeIf(master -> reported.get(master).number != highest.number);
      reported.clear();
      highest = new Epoch(0, "", "");
      throw new IOException(
          "The cluster was recovered twice: "
              + both
              + " belong to different Raft groups in the same epoch. Stop the masters of one group");
    }
  }

  /** Returns why the master cannot be asked; null if it has answered. */
  private String probe(String master) {
    try (Response answer = prober.probe(master)) {
      boolean ok = answer.status() == Response.OK;
      String body = answer.text();
      Refusal refusal = ok ? null : Refusal.of(answer.status(), body);
      if (refusal != null && refusal.is(Refusal.OLDER_MASTER)) {
        olderMaster = new IOException(master + ": " + refusal.getMessage());
      } else if (answer.header(HEADER) != null) {
        saw(master, answer);
      } else if (ok) {
        Object number = Json.read(body).get("epoch");
        saw(
            master,
            new Epoch(number instanceof Number ? ((Number) number).longValue() : 1, "", ""));
      } else if (answer.status() >= Response.FIRST_SERVER_ERROR) {
        return refusal.getMessage();
      }
      return null;
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  /**
   * Prepares a request to a master: adds the header that makes a master of a lower epoch refuse it.
   * A master of an earlier release ignores the header, so its epoch is checked here.
   *
   * @throws Refusal if the request must go to another master
   */
  void prepare(String master, Map<String, String> headers) throws Refusal {
    String trouble = isUnchecked(master) ? probe(master) : null;
    if (trouble != null) {
      throw Refusal.unavailable(trouble);
    }
    synchronized (this) {
      Epoch epoch = reported.get(master);
      if (epoch != null && epoch.number < highest.number && !epoch.isOfOtherCluster(highest)) {
        reported.remove(master);
        throw Refusal.unavailable(
            master
                + " serves epoch "
                + epoch.number
                + ", but this client has seen epoch "
                + highest.number
                + " of the cluster. If the recovery was undone, restart the client");
      }
      if (highest.number > 1 && !highest.cluster.isEmpty()) {
        headers.put(HEADER, highest.number + " " + highest.cluster + " " + highest.group);
      }
    }
  }

  private synchronized boolean isUnchecked(String master) {
    return highest.number > 1 && !reported.containsKey(master);
  }

  /** Notes the epoch in the header of a response. */
  void saw(String master, Response answer) {
    String[] words = String.valueOf(answer.header(HEADER)).split(" ", -1);
    if (words.length == 3 && NUMBER.matcher(words[0]).matches()) {
      saw(master, new Epoch(Long.parseLong(words[0]), words[1], words[2]));
    }
  }

  private synchronized void saw(String master, Epoch epoch) {
    reported.put(master, epoch);
    // A cluster that was set up anew has another id, and starts at epoch 1.
    if (epoch.number > highest.number
        || epoch.isOfOtherCluster(highest)
        || (epoch.number == highest.number && highest.cluster.isEmpty())) {
      highest = epoch;
    }
  }

  /** A request to the master has failed without a response. */
  synchronized void lost(String master) {
    reported.remove(master);
  }
}
