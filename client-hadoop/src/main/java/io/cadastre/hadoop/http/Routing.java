package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Chooses the order in which a request tries the masters, which are named by their index. Changes
 * go to the leader first. Reads follow an order that each process draws at random, so a process
 * needs connections to few masters, and many processes use all. A master that has failed comes last
 * for a while; then a single request tries it again. Thread-safe.
 */
final class Routing {
  static final long FIRST_AVOID_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_AVOID_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int NONE = -1;

  private final List<String> masters;
  private final LongSupplier nanoTime;
  private final List<Integer> preferred = new ArrayList<>();
  private final Map<String, Integer> indexByAddress = new ConcurrentHashMap<>();
  private volatile int leader;

  // Guarded by this. The duration is 0 for a master that has responded since its last failure.
  private final long[] avoidNanos;
  private final long[] avoidUntilNanos;

  /**
   * @param masters their URLs
   * @param seed decides the order for reads
   */
  Routing(List<String> masters, long seed, LongSupplier nanoTime) {
    this.masters = masters;
    this.nanoTime = nanoTime;
    for (int master = 0; master < masters.size(); master++) {
      preferred.add(master);
    }
    Collections.shuffle(preferred, new Random(seed));
    avoidNanos = new long[masters.size()];
    avoidUntilNanos = new long[masters.size()];
  }

  /** Every master, once. */
  synchronized List<Integer> order(boolean change) {
    List<Integer> order = new ArrayList<>(preferred);
    if (change) {
      order.add(0, order.remove(order.indexOf(leader)));
    }
    long now = nanoTime.getAsLong();
    order.sort((one, other) -> Boolean.compare(isAvoided(one, now), isAvoided(other, now)));
    int first = order.get(0);
    if (avoidNanos[first] > 0 && !isAvoided(first, now)) {
      // This request is the trial. The others stay away until it has succeeded.
      avoid(first, Math.min(MAX_AVOID_NANOS, 2 * avoidNanos[first]));
    }
    return order;
  }

  private boolean isAvoided(int master, long now) {
    return avoidNanos[master] > 0 && now - avoidUntilNanos[master] < 0;
  }

  private void avoid(int master, long nanos) {
    avoidNanos[master] = nanos;
    avoidUntilNanos[master] = nanoTime.getAsLong() + nanos;
  }

  /** The master has not responded, or cannot serve requests now. */
  synchronized void failed(int master) {
    avoid(master, Math.max(FIRST_AVOID_NANOS, avoidNanos[master]));
  }

  /** The master has served a request, with a result or with an error about the request itself. */
  synchronized void served(int master) {
    avoidNanos[master] = 0;
  }

  /**
   * Notes the header {@code Cadastre-Leader}. An address outside the configuration is ignored, so
   * that it never receives a token.
   *
   * @param address null if the response has no such header
   * @return whether it names one of the masters
   */
  boolean sawLeader(String address) {
    int named = address == null ? NONE : indexByAddress.computeIfAbsent(address, this::find);
    if (named != NONE) {
      leader = named;
    }
    return named != NONE;
  }

  /** A master that has just made a change is the best guess while the leader is unknown. */
  void assumeLeader(int master) {
    leader = master;
  }

  /** The configuration may have another name for a host than the cluster does. */
  private int find(String address) {
    for (int master = 0; master < masters.size(); master++) {
      if (masters.get(master).endsWith("//" + address)) {
        return master;
      }
    }
    for (int master = 0; master < masters.size(); master++) {
      if (isSamePort(Address.parse(masters.get(master)), address)) {
        return master;
      }
    }
    return NONE;
  }

  private static boolean isSamePort(Address master, String address) {
    try {
      return address.endsWith(":" + master.port())
          && !Collections.disjoint(
              resolve(address.substring(0, address.lastIndexOf(':'))), resolve(master.host()));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static List<InetAddress> resolve(String host) throws UnknownHostException {
    return Arrays.asList(InetAddress.getAllByName(host));
  }
}
