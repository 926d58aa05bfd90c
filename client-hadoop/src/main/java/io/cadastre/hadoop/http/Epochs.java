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
 * epoch before the first request, and sends the highest one that it has seen with each request. A
 * master of a lower epoch refuses that. Thread-safe.
 */
final class Epochs {
  private static final String HEADER = "Cadastre-Epoch";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  /** A read that needs no leader. */
  static final String PROBE = "/v1/status" + ClientVersion.QUERY + "&path=/&readLevel=local";

  /** How long the first request waits for the other masters, after one has answered. */
  static final long GRACE_MILLIS = 500;

  /** Sends {@link #PROBE} to a master. */
  interface Prober {
    Response probe(String master) throws IOException;
  }

  /** One history of a cluster. */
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
      return !cluster.equals(other.cluster);
    }

    boolean conflictsWith(Epoch other) {
      return !isOfOtherCluster(other) && number == other.number && !group.equals(other.group);
    }
  }

  private final List<String> masters;
  private final Prober prober;
  private final long graceMillis;
  private final Object surveying = new Object();
  private volatile boolean surveyed;
  private volatile IOException olderMaster;

  // Guarded by this.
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
              answered = probe(master);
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

  /** Returns whether the master has answered. */
  private boolean probe(String master) {
    try (Response answer = prober.probe(master)) {
      String body = answer.text();
      if (answer.status() != Response.OK) {
        Refusal refusal = Refusal.of(answer.status(), body);
        if (refusal.is(Refusal.OLDER_MASTER)) {
          olderMaster = new IOException(master + ": " + refusal.getMessage());
        }
      }
      saw(master, answer);
      return answer.header(HEADER) != null || answer.status() < Response.FIRST_SERVER_ERROR;
    } catch (IOException e) {
      return false;
    }
  }

  /** Adds the header that makes a master of a lower epoch refuse a request. */
  synchronized void prepare(Map<String, String> headers) {
    if (highest.number > 1) {
      headers.put(HEADER, highest.number + " " + highest.cluster + " " + highest.group);
    }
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
    if (epoch.number > highest.number || epoch.isOfOtherCluster(highest)) {
      highest = epoch;
    }
  }
}
