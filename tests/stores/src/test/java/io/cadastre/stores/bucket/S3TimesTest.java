package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.LoadOptions;
import io.cadastre.server.badinput.Shell;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file has its object's modification time, unless a user has set another. */
class S3TimesTest extends AbstractMountedBucketTest {
  private static final long BY_USER = 1_234_567_000;

  @TempDir Path work;

  private void rewriteLater(String key, String text) {
    skewSeconds.addAndGet(10);
    write(key, text);
  }

  private void sync() {
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  private long time(String key) {
    return client.getStatus("/m/" + key).value().getMtimeMillis();
  }

  private void assertHasTimeOfObject(String key) {
    assertThat(time(key)).isEqualTo(object(key).modified().getEpochSecond() * 1_000);
  }

  private Shell shell() {
    return new Shell(work, master.address());
  }

  private void assertNoDifference() {
    shell().run("fs", "diff", "-R", "/m").succeeds();
  }

  @Test
  void aSyncFindsAnObjectThatWasRewrittenWithTheSameContent() {
    start("d/beat");
    client.setAttributes("/m/d/beat", AttributeChanges.NONE.mode(0600));
    rewriteLater("d/beat", "d/beat");

    assertThat(shell().run("fs", "diff", "-R", "/m").out()).contains("/m/d/beat", "modified");
    sync();

    assertHasTimeOfObject("d/beat");
    assertThat(client.getStatus("/m/d/beat").value().getMode()).isEqualTo(0600);
    assertNoDifference();
  }

  @Test
  void aTimeThatAUserHasSetStaysUntilTheContentChanges() {
    start("f");
    client.setAttributes("/m/f", AttributeChanges.NONE.mtimeMillis(BY_USER));
    rewriteLater("f", "f");
    assertNoDifference();
    sync();
    assertThat(time("f")).isEqualTo(BY_USER);

    for (int round = 0; round < 2; round++) {
      rewriteLater("f", "other");
      sync();
      assertHasTimeOfObject("f");
    }
  }

  @Test
  void renamesRecordTheTimesOfTheirCopies() {
    start("d/a", "d/e/b", "d/touched", "f");
    client.setAttributes("/m/d/touched", AttributeChanges.NONE.mtimeMillis(BY_USER));
    client.setAttributes("/m/f", AttributeChanges.NONE.mtimeMillis(BY_USER));
    skewSeconds.addAndGet(10);

    client.rename("/m/d", "/m/moved", false);
    client.rename("/m/f", "/m/g", false);

    assertHasTimeOfObject("moved/e/b");
    assertHasTimeOfObject("g");
    assertThat(time("moved/touched")).isEqualTo(BY_USER);
    assertNoDifference();
    rewriteLater("g", "f");
    sync();
    assertHasTimeOfObject("g");
  }

  @Test
  void aCheckedDeleteAcceptsAnObjectWithTheSameContent() {
    start("d/a");
    rewriteLater("d/a", "d/a");
    deleteTree("/m/d");
    assertThat(files()).isEmpty();
  }

  @Test
  void aRestoreTakesTheTimeOfARecoveredObject() {
    start("d/same", "d/touched", "d/changed");
    client.setAttributes("/m/d/touched", AttributeChanges.NONE.mtimeMillis(BY_USER));
    client.setAttributes("/m/d/changed", AttributeChanges.NONE.mtimeMillis(BY_USER));
    String backups = work.resolve("backups").toString();
    shell().run("journal", "backup", backups).succeeds();
    deleteTree("/m/d");
    rewriteLater("d/same", "d/same");
    rewriteLater("d/touched", "d/touched");
    rewriteLater("d/changed", "other");

    shell()
        .run(
            "journal",
            "restore",
            "--from=" + backups,
            "--path=/m/d",
            "--into=/m/d",
            "--work-dir=" + work,
            "--yes");

    assertHasTimeOfObject("d/same");
    assertThat(time("d/touched")).isEqualTo(BY_USER);
    assertNoDifference();
    rewriteLater("d/changed", "other");
    sync();
    assertHasTimeOfObject("d/changed");
  }
}
