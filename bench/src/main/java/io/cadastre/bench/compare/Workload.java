package io.cadastre.bench.compare;

import io.cadastre.bench.compare.Request.Kind;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One row of the table.
 *
 * @param turns how many time slices it runs for in each round
 */
public record Workload(String name, Kind kind, Place place, Client client, int callers, int turns)
    implements Serializable {
  /** Where in the namespace a lake is. */
  public enum Place {
    OUTSIDE_MOUNTS("/tree"),
    READ_ONLY_MOUNT("/lake"),
    WRITABLE_MOUNT("/work");

    private final String root;

    Place(String root) {
      this.root = root;
    }

    public String root() {
      return root;
    }
  }

  /** How the requests are sent. */
  public enum Client {
    /** The system's Java client; asynchronously if the client has such a call. */
    JAVA,
    /** The system's Java client, with a thread for each caller. */
    JAVA_THREADS,
    HTTP_TO_LEADER,
    HTTP_TO_FOLLOWER,
    HTTP_TO_ALL
  }

  static final int CALLERS = 128;

  /** The number of HTTP listings that the masters of every release serve concurrently. */
  static final int LISTERS = 16;

  private static final String LIST = "list " + Lake.FILES_PER_PARTITION + " files on a mount";

  /** In the order of a round: a create precedes the changes to its files. */
  static final List<Workload> ALL = all();

  private static List<Workload> all() {
    List<Workload> all = new ArrayList<>();
    addReads(all, "", Client.JAVA);
    addReads(all, "HTTP: ", Client.HTTP_TO_LEADER);
    Place lake = Place.READ_ONLY_MOUNT;
    all.add(of("HTTP: stat on a mount, all masters", Kind.STAT, lake, Client.HTTP_TO_ALL));
    all.add(of("HTTP: stat on a mount, one follower", Kind.STAT, lake, Client.HTTP_TO_FOLLOWER));
    all.add(
        new Workload(
            "HTTP: " + LIST + ", one follower",
            Kind.LIST,
            lake,
            Client.HTTP_TO_FOLLOWER,
            LISTERS,
            1));
    String crowd = "HTTP: stat on a mount, 2,000 connections";
    all.add(new Workload(crowd, Kind.STAT, lake, Client.HTTP_TO_LEADER, 2_000, 2));
    // Two turns leave enough files for a system that renames much faster than it creates.
    addChanges(all, "", Place.OUTSIDE_MOUNTS, Client.JAVA, 2);
    all.add(of("create, blocking threads", Kind.CREATE, Place.OUTSIDE_MOUNTS, Client.JAVA_THREADS));
    addChanges(all, "HTTP: ", Place.OUTSIDE_MOUNTS, Client.HTTP_TO_LEADER, 1);
    addChanges(all, "writable mount: ", Place.WRITABLE_MOUNT, Client.JAVA, 1);
    return List.copyOf(all);
  }

  private static void addReads(List<Workload> all, String prefix, Client client) {
    Place lake = Place.READ_ONLY_MOUNT;
    all.add(of(prefix + "stat outside mounts", Kind.STAT, Place.OUTSIDE_MOUNTS, client));
    all.add(of(prefix + "stat on a mount", Kind.STAT, lake, client));
    all.add(of(prefix + "absent path on a mount", Kind.ABSENT, lake, client));
    all.add(new Workload(prefix + LIST, Kind.LIST, lake, client, LISTERS, 1));
  }

  private static void addChanges(
      List<Workload> all, String prefix, Place place, Client client, int createTurns) {
    all.add(new Workload(prefix + "create", Kind.CREATE, place, client, CALLERS, createTurns));
    all.add(of(prefix + "mkdir", Kind.MKDIR, place, client));
    all.add(of(prefix + "setattr", Kind.SETATTR, place, client));
    all.add(of(prefix + "rename", Kind.RENAME, place, client));
    all.add(of(prefix + "delete", Kind.DELETE, place, client));
  }

  private static Workload of(String name, Kind kind, Place place, Client client) {
    return new Workload(name, kind, place, client, CALLERS, 1);
  }

  /** The workloads in whose names the pattern is found, and the creates that these need. */
  static List<Workload> matching(Pattern pattern) {
    List<Workload> named = ALL.stream().filter(w -> pattern.matcher(w.name).find()).toList();
    return ALL.stream()
        .filter(w -> named.contains(w) || named.stream().anyMatch(w::createsFilesFor))
        .toList();
  }

  public boolean isHttp() {
    return client != Client.JAVA && client != Client.JAVA_THREADS;
  }

  private boolean createsFilesFor(Workload other) {
    return kind == Kind.CREATE
        && other.kind.needsCreatedFiles()
        && place == other.place
        && client == other.client;
  }
}
