package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The memory that the waiting changes of all sources share. */
class WebhooksTest {
  private static final String LARGE = "x".repeat(80_000);

  private final MemoryPool pool = new MemoryPool(100_000);
  private final Webhooks webhooks = new Webhooks(pool);
  private final CompletableFuture<Void> journaled = new CompletableFuture<>();

  private CompletableFuture<Void> push(MemoryPool.Account source, String body) {
    return webhooks.counted(source, body, unused -> journaled);
  }

  @Test
  void aFullPoolRefusesLargeBodiesOfAllSourcesUntilTheChangesAreJournaled() {
    MemoryPool.Account other = pool.open();
    push(pool.open(), LARGE).completeExceptionally(new TimeoutException());

    assertThatThrownBy(() -> push(other, LARGE).cancel(false))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(push(other, "x".repeat(1_000))).isNotDone();

    journaled.complete(null);
    assertThat(pool.usedBytes()).isZero();
    assertThat(push(other, LARGE + LARGE)).as("larger than the pool").isCompleted();
  }

  @Test
  void aSourceThatIsStuckLeavesRoomForOthers() {
    MemoryPool.Account stuck = webhooks.newAccount();
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                assertThat(push(stuck, "x".repeat(1_000))).isNotDone();
              }
            })
        .isInstanceOf(MetadataException.class);

    assertThat(push(webhooks.newAccount(), "x".repeat(18_000))).isNotDone();
  }

  @Test
  void aBodyThatItsSourceRefusesCountsNothing() {
    assertThatThrownBy(() ->
            webhooks
                .counted(
                    pool.open(),
                    LARGE,
                    body -> {
                      throw MetadataException.invalid("body", "not JSON");
                    })
                .cancel(false))
        .hasMessageContaining("not JSON");

    assertThat(pool.usedBytes()).isZero();
  }
}
