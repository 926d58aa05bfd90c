package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.config.HostPort;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks the client port and the HTTP port of each other voter, which cannot do that for itself.
 *
 * <p>A probe opens a new connection, ends its own half, and waits for any reaction. That proves
 * that no firewall is in the way, that the process accepts connections, and that an event loop
 * runs. It needs no credentials, no TLS handshake and no audit line.
 */
final class PortProbes {
  static final String CLIENT = "client";
  static final String HTTP = "HTTP";

  /** One port of one voter. */
  record Port(String raftId, String kind, HostPort address) {}

  private final Rules rules;
  private final Pauses pauses;
  private final Reports reports;
  private final Map<Port, Probe> probes = new ConcurrentHashMap<>();

  /**
   * Masters need no access to each other's HTTP ports, so a firewall may close one on purpose. It
   * is judged only once it has responded.
   */
  private final Set<Port> reached = ConcurrentHashMap.newKeySet();

  PortProbes(Rules rules, Pauses pauses, Reports reports) {
    this.rules = rules;
    this.pauses = pauses;
    this.reports = reports;
  }

  /** Also follows a silent voter, because it can lead although it accepts no connection. */
  void follow(List<Membership.Member> voters, long now) {
    Set<Port> ports = new HashSet<>();
    for (Membership.Member voter : voters) {
      if (voter.clientAddress().isPresent()) {
        ports.add(new Port(voter.raftId(), CLIENT, voter.place().rpc()));
        if (reports.of(voter.raftId(), now).filter(Reports.Report::httpEnabled).isPresent()) {
          ports.add(new Port(voter.raftId(), HTTP, voter.place().http()));
        }
      }
    }
    probes.keySet().retainAll(ports);
    ports.forEach(port -> probes.computeIfAbsent(port, this::probe));
  }

  Map<Port, Probe> all() {
    return probes;
  }

  /** The ports that this master cannot reach, although their voters send reports. */
  List<Port> closed(long now) {
    return probes.entrySet().stream()
        .filter(entry ->
            reports
                .of(entry.getKey().raftId(), now)
                .filter(report -> report.standing().measured())
                .flatMap(report -> entry.getValue().finding(now).map(report::duringContact))
                .filter(rules::isProblem)
                .isPresent())
        .map(Map.Entry::getKey)
        .toList();
  }

  private Probe probe(Port port) {
    long wait = rules.waitNanos(FitnessCheck.PORTS);
    return new Probe(FitnessCheck.PORTS, port.kind(), rules, pauses, () -> attempt(port, wait));
  }

  private Outcome attempt(Port port, long waitNanos) throws IOException {
    InetSocketAddress address = new InetSocketAddress(port.address().host(), port.address().port());
    if (address.isUnresolved()) {
      return Outcome.UNKNOWN;
    }
    int waitMillis = (int) TimeUnit.NANOSECONDS.toMillis(waitNanos);
    if (port.kind().equals(CLIENT) || reached.contains(port)) {
      knock(address, waitMillis);
      return Outcome.PASSED;
    }
    try {
      // Ends before the attempt counts as hanging.
      knock(address, waitMillis / 4);
      reached.add(port);
      return Outcome.PASSED;
    } catch (IOException e) {
      return Outcome.UNKNOWN;
    }
  }

  private static void knock(InetSocketAddress address, int timeoutMillis) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      try {
        socket.shutdownOutput();
        // Reading everything lets the connection end without a reset.
        socket.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        // The server has accepted the connection, and closed it.
      }
    }
  }
}
