package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.api.proto.MemberAddress;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.function.Function;

/**
 * Calls masters concurrently, so that hanging ones cost one timeout together. It finds the members
 * without a leader: each master that responds names the others. A master that has failed once gets
 * no further calls. Used by one thread.
 */
final class MasterSurvey {
  private static final Comparator<Master> BY_NAME =
      Comparator.comparing(Master::name).thenComparing(Master::address);

  /** Either a value or an error. */
  private record Reply<T>(String address, T value, MetadataException error) {}

  private final Executor executor;
  private final Set<Master> responding = new TreeSet<>(BY_NAME);
  private final SortedMap<Master, MetadataException> failed = new TreeMap<>(BY_NAME);

  /**
   * @param executor must not limit the number of threads
   */
  MasterSurvey(Executor executor) {
    this.executor = executor;
  }

  /** The masters whose calls have all succeeded. */
  List<Master> responding() {
    return List.copyOf(responding);
  }

  /** The other masters, each with its first error. */
  SortedMap<Master, MetadataException> failed() {
    return new TreeMap<>(failed);
  }

  /** Selects the master at this address. */
  void findAt(String address, Function<String, KnownMembers> members) {
    Reply<KnownMembers> reply = call(address, members);
    if (reply.error() == null) {
      responding.add(new Master(reply.value().getNode(), address));
    } else {
      failed.put(new Master(address, address), reply.error());
    }
  }

  /**
   * Selects the masters at these addresses, and all members that they know.
   *
   * @param only the name of the only master to select; null selects all
   * @throws CliFailure if the cluster has no member of that name
   */
  void find(List<String> addresses, String only, Function<String, KnownMembers> members)
      throws InterruptedException {
    CompletionService<Reply<KnownMembers>> calls = new ExecutorCompletionService<>(executor);
    Set<String> called = new HashSet<>(addresses);
    called.forEach(address -> calls.submit(() -> call(address, members)));
    Map<String, String> names = new HashMap<>();
    Map<String, Reply<KnownMembers>> replies = new HashMap<>();
    while (replies.size() < called.size()) {
      Reply<KnownMembers> reply = next(calls);
      replies.put(reply.address(), reply);
      if (reply.error() != null) {
        continue;
      }
      if (reply.value().getNode().equals(only)) {
        responding.add(new Master(only, reply.address()));
        return;
      }
      for (MemberAddress member : reply.value().getMembersList()) {
        String address = member.getClientAddress();
        names.put(address.isEmpty() ? member.getNode() : address, member.getNode());
        if (!address.isEmpty() && called.add(address)) {
          calls.submit(() -> call(address, members));
        }
      }
    }
    select(new TreeMap<>(replies), names);
    if (only != null && !responding.isEmpty()) {
      keepOnly(only);
    }
  }

  /**
   * @param names the members' names by address; a member without an address is under its name
   */
  private void select(Map<String, Reply<KnownMembers>> replies, Map<String, String> names) {
    // One master can have two addresses. After a recovery, two masters can have one name.
    Set<List<String>> identities = new HashSet<>();
    Set<String> found = new HashSet<>();
    for (Reply<KnownMembers> reply : replies.values()) {
      KnownMembers self = reply.value();
      if (self != null && identities.add(List.of(self.getNode(), self.getGroupId()))) {
        String name = self.getNode();
        responding.add(
            new Master(found.add(name) ? name : name + "@" + reply.address(), reply.address()));
      }
    }
    for (Reply<KnownMembers> reply : replies.values()) {
      String name = names.getOrDefault(reply.address(), reply.address());
      if (reply.error() != null && found.add(name)) {
        failed.put(new Master(name, reply.address()), reply.error());
      }
    }
    for (String name : names.values()) {
      if (found.add(name)) {
        failed.put(
            new Master(name, name),
            new MetadataException(
                ErrorCode.UNAVAILABLE,
                "no master knows its client address; add the address to --masters"));
      }
    }
  }

  /** The master of this name has not responded. */
  private void keepOnly(String name) {
    List<String> all = new ArrayList<>();
    responding.forEach(master -> all.add(master.name()));
    failed.keySet().forEach(master -> all.add(master.name()));
    if (!all.contains(name)) {
      throw CliFailure.usage(
          "--master: there is no master '" + name + "'; the masters are " + new TreeSet<>(all));
    }
    responding.clear();
    failed.keySet().removeIf(master -> !master.name().equals(name));
  }

  /** Makes a call, given an address, on each responding master. The results are sorted by name. */
  <T> Map<Master, T> each(Function<String, T> request) throws InterruptedException {
    CompletionService<Reply<T>> calls = new ExecutorCompletionService<>(executor);
    responding.forEach(master -> calls.submit(() -> call(master.address(), request)));
    Map<String, Reply<T>> replies = new HashMap<>();
    while (replies.size() < responding.size()) {
      Reply<T> reply = next(calls);
      replies.put(reply.address(), reply);
    }
    Map<Master, T> results = new LinkedHashMap<>();
    for (Master master : responding()) {
      Reply<T> reply = replies.get(master.address());
      if (reply.error() == null) {
        results.put(master, reply.value());
      } else {
        responding.remove(master);
        failed.put(master, reply.error());
      }
    }
    return results;
  }

  private static <T> Reply<T> call(String address, Function<String, T> request) {
    try {
      return new Reply<>(address, request.apply(address), null);
    } catch (MetadataException e) {
      return new Reply<>(address, null, e);
    }
  }

  private static <T> Reply<T> next(CompletionService<Reply<T>> calls) throws InterruptedException {
    try {
      return calls.take().get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("A call to a master failed unexpectedly", e.getCause());
    }
  }
}
