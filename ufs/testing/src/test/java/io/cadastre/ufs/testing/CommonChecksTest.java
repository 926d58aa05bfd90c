package io.cadastre.ufs.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.CommonChecks;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check of listings tells a faulty store from a changing one. */
class CommonChecksTest {
  private final String name = UUID.randomUUID().toString();
  private final MemoryStore store = MemoryStore.named(name);

  @BeforeEach
  void fill() {
    List.of("a", "b", "c", "d").forEach(file -> store.write(file, 1));
  }

  @AfterEach
  void forget() {
    MemoryStore.forget(name);
  }

  /** Checks the store, whose resumed listings start where the function says. */
  private Finding listing(UnaryOperator<String> start) {
    Duration timeout = Duration.ofMinutes(2);
    CheckRun run =
        new CheckRun(
            new CheckRun.Request(false, false, "alice", Optional.empty()),
            timeout,
            timeout,
            InstantSource.system());
    try (UnderFileSystem real = new UnderFileSystems().open(store.uri(), Map.of())) {
      Object changed =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {UnderFileSystem.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("list") && arguments[1] != null) {
                  arguments[1] = start.apply((String) arguments[1]);
                }
                return method.invoke(real, arguments);
              });
      CommonChecks.tree((UnderFileSystem) changed, run);
    }
    return run.findings().get("listing");
  }

  @Test
  void aListingThatResumesTooLateFails() {
    Finding finding = listing(after -> "c");
    assertThat(finding.status()).isEqualTo(Finding.Status.FAILED);
    assertThat(finding.detail()).endsWith("omits 'c' if it starts after 'b'");
  }

  @Test
  void aFileThatIsDeletedMeanwhileIsNoFault() {
    Finding finding =
        listing(after -> {
          store.remove("c");
          return after;
        });
    assertThat(finding.status()).isEqualTo(Finding.Status.OK);
  }
}
