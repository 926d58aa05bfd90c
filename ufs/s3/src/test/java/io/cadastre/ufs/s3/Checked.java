package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The findings of a mount check, for tests. */
record Checked(Map<String, Finding> findings) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A run for a writable mount. */
  static CheckRun run(boolean testWrites) {
    return run(testWrites, TIMEOUT, InstantSource.system());
  }

  static CheckRun run(boolean testWrites, Duration checkTimeout, InstantSource clock) {
    return new CheckRun(
        new CheckRun.Request(true, testWrites, "alice", Optional.empty()),
        checkTimeout,
        TIMEOUT.multipliedBy(3),
        clock);
  }

  static Checked of(String uri, Map<String, String> options, CheckRun run) {
    new UnderFileSystems().check(uri, UfsSettings.of(options), run);
    return new Checked(run.findings());
  }

  static String policy(String uri, Map<String, String> options, boolean writable) {
    return new UnderFileSystems()
        .accessPolicy(uri, UfsSettings.of(options), writable)
        .orElseThrow();
  }

  Finding get(String name) {
    return findings.get(name);
  }

  /** The names of the checks with this status. */
  List<String> with(Finding.Status status) {
    return findings.keySet().stream().filter(name -> get(name).status() == status).toList();
  }

  List<String> failed() {
    return with(Finding.Status.FAILED);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    findings.forEach(
        (name, finding) -> text.append(name).append(": ").append(finding).append('\n'));
    return text.toString();
  }
}
