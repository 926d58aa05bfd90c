package io.cadastre.server.sync.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.path.NamespacePath;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnreportedChangesTest {
  private final UnreportedChanges changes = new UnreportedChanges();

  /** Returns how many of 1,000 changes the mount has kept. */
  private int fill(long mountId) {
    for (int i = 0; i < 1_000; i++) {
      changes.add(mountId, new UnreportedChanges.Change(NamespacePath.of("/m/" + i), 1, 1));
    }
    return changes.of(mountId).size();
  }

  @Test
  void allMountsShareOneBoundButEachKeepsSomeEvidence() {
    int mounts = MemoryBudget.ofProcess().items(MemoryBound.UNREPORTED_CHANGES) / 1_000 + 1;
    for (long id = 1; id <= mounts; id++) {
      fill(id);
    }
    assertThat(fill(-1)).isEqualTo(2);

    changes.remove(1, changes.of(1));
    assertThat(fill(-2)).isGreaterThan(900);
    changes.retain(Set.of());
    assertThat(changes.bytes()).isZero();
  }
}
