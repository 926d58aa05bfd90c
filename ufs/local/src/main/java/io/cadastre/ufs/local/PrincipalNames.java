package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Caches the names of user and group ids, because a request to the host's name service costs more
 * than reading an entry. An id without a name is its number, and expires sooner in case the name
 * service was only down. Thread-safe; holds at most {@value #LIMIT} of each.
 */
final class PrincipalNames {
  private static final int LIMIT = 10_000;
  private static final long NAME_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long NUMBER_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Map<Integer, Known> users = new ConcurrentHashMap<>();
  private final Map<Integer, Known> groups = new ConcurrentHashMap<>();

  private record Known(String name, long sinceNanos, long ttlNanos) {
    boolean valid() {
      return System.nanoTime() - sinceNanos < ttlNanos;
    }
  }

  /** The name of a file's owner. The JDK can look up an id only through a file that has it. */
  String user(int uid, Path path) throws IOException {
    Known known = users.get(uid);
    return known != null && known.valid() ? known.name : ask(users, "uid", "owner", uid, path);
  }

  /** The name of a user in an ACL. Needs {@link Libc}. */
  String user(int uid) throws IOException {
    Known known = users.get(uid);
    return known != null && known.valid() ? known.name : remember(users, uid, Libc.userName(uid));
  }

  String group(int gid, Path path) throws IOException {
    Known known = groups.get(gid);
    return known != null && known.valid() ? known.name : ask(groups, "gid", "group", gid, path);
  }

  String group(int gid) throws IOException {
    Known known = groups.get(gid);
    return known != null && known.valid() ? known.name : remember(groups, gid, Libc.groupName(gid));
  }

  private static String ask(
      Map<Integer, Known> names, String idKey, String nameKey, int id, Path path)
      throws IOException {
    Map<String, Object> read =
        Files.readAttributes(path, "unix:" + idKey + "," + nameKey, LinkOption.NOFOLLOW_LINKS);
    String number = Integer.toUnsignedString(id);
    if (!read.get(idKey).equals(id)) {
      // The owner has changed since the caller read it. The next sync sees that change.
      return number;
    }
    String name = ((UserPrincipal) read.get(nameKey)).getName();
    boolean nameless = name.equals(number) || name.equals(Integer.toString(id));
    return remember(names, id, nameless ? Optional.empty() : Optional.of(name));
  }

  private static String remember(Map<Integer, Known> names, int id, Optional<String> name) {
    if (names.size() >= LIMIT) {
      names.clear();
    }
    String shown = name.orElseGet(() -> Integer.toUnsignedString(id));
    names.put(id, new Known(shown, System.nanoTime(), name.isEmpty() ? NUMBER_NANOS : NAME_NANOS));
    return shown;
  }
}
