package io.cadastre.server.bootstrap;

import io.cadastre.core.config.HostPort;
import io.cadastre.journal.raft.Membership;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The members' HTTP addresses by name. Cached, since each API request needs them. Thread-safe. */
final class HttpPorts implements Supplier<Map<String, HostPort>> {
  private record Known(Membership members, Map<String, HostPort> ports) {}

  private final Supplier<Membership> membership;
  private volatile Known known = new Known(null, Map.of());

  HttpPorts(Supplier<Membership> membership) {
    this.membership = membership;
  }

  @Override
  public Map<String, HostPort> get() {
    Membership members = membership.get();
    Known latest = known;
    if (!members.equals(latest.members())) {
      Map<String, HostPort> ports = new TreeMap<>();
      members.all().stream()
          // The addresses of the others are unknown.
          .filter(member -> member.clientAddress().isPresent())
          .forEach(member -> ports.put(member.name(), member.place().http()));
      latest = new Known(members, Collections.unmodifiableMap(ports));
      known = latest;
    }
    return latest.ports();
  }
}
