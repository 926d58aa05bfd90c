package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks up users and groups on this host. A number stands for itself. */
final class Principals {
  private static final UserPrincipalLookupService SERVICE =
      FileSystems.getDefault().getUserPrincipalLookupService();

  private Principals() {}

  private interface Lookup<T> {
    T of(String name) throws IOException;
  }

  /**
   * @param uri of the entry that gets this owner
   * @throws UfsException REFUSED if the name is unknown, UNAVAILABLE
   */
  static UserPrincipal user(String name, String uri) {
    return find(SERVICE::lookupPrincipalByName, name).orElseThrow(() -> unknown(name, uri));
  }

  /** As {@link #user}. */
  static GroupPrincipal group(String name, String uri) {
    return find(SERVICE::lookupPrincipalByGroupName, name).orElseThrow(() -> unknown(name, uri));
  }

  /**
   * The caller's primary group on this host, if it is one of the caller's groups. Otherwise the
   * first of those that the host knows, or else the primary group after all.
   */
  static Optional<GroupPrincipal> primaryGroup(UfsCaller caller) {
    Optional<GroupPrincipal> primary = find(Principals::primaryOnHost, caller.user());
    List<GroupPrincipal> known = new ArrayList<>();
    for (String name : caller.groups()) {
      find(SERVICE::lookupPrincipalByGroupName, name).ifPresent(known::add);
      if (!known.isEmpty() && primary.map(known::contains).orElse(true)) {
        return primary.or(() -> Optional.of(known.get(0)));
      }
    }
    return known.stream().findFirst().or(() -> primary);
  }

  /** The name as in a status. The JDK shows an id without a name as a signed number. */
  static String nameOf(UserPrincipal principal) {
    String name = principal.getName();
    return name.matches("-\\d+") ? Integer.toUnsignedString(Integer.parseInt(name)) : name;
  }

  private static GroupPrincipal primaryOnHost(String user) throws IOException {
    Optional<Integer> gid =
        Libc.unavailableReason().isEmpty() ? Libc.primaryGroup(user) : Optional.empty();
    return SERVICE.lookupPrincipalByGroupName(
        gid.orElseThrow(() -> new UserPrincipalNotFoundException(user)).toString());
  }

  private static <T> Optional<T> find(Lookup<T> lookup, String name) {
    try {
      return Optional.of(lookup.of(name));
    } catch (UserPrincipalNotFoundException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UfsException(
          Kind.UNAVAILABLE, "Cannot look up a user or group: " + e.getMessage(), e);
    }
  }

  private static UfsException unknown(String name, String uri) {
    return new UfsException(
        Kind.REFUSED,
        "Cannot set the owner or group of " + uri + ": '" + name + "' is unknown on this host");
  }
}
