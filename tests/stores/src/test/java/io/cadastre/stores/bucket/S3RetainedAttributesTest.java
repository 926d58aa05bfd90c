package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.TreeChanges;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.server.namespace.upkeep.RetainedExpirer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name that another program deletes and writes again has the attributes that it had. */
class S3RetainedAttributesTest extends AbstractKeysTest {
  private static final String SECRET = "t/p/secret";

  private MetadataClient bob;

  private void startWithSecret(String... others) {
    put(SECRET);
    startWith(others);
    load("/m", ALL);
    bob = client.withCaller(new CallerIdentity("bob", List.of()));
    client.setAttributes("/m/" + SECRET, AttributeChanges.NONE.owner("alice").mode(0600));
  }

  private void removeAndSync(String... keys) {
    List.of(keys).forEach(key -> bucket.remove(ROOT + key));
    load("/m", ALL);
  }

  private FileStatus loaded(String key) {
    load("/m", ALL);
    return client.getStatus("/m/" + key).value();
  }

  private List<String> retained() {
    try (AppliedView view = master.view()) {
      return RetainedRows.after(view, new RetainedRows.Name(0, ""), Integer.MAX_VALUE).stream()
          .map(row -> row.name().key())
          .toList();
    }
  }

  private void assertClosedToBob(String key) {
    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead(key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"t/p/other", "t/other", "other"})
  void aPrivateFileStaysPrivateBeforeAndAfterItIsLoadedAgain(String survivor) {
    startWithSecret(survivor);
    removeAndSync(SECRET);
    assertThat(client.exists("/m/" + SECRET).value()).isFalse();
    restart();
    bob = client.withCaller(new CallerIdentity("bob", List.of()));

    put(SECRET);

    assertClosedToBob(SECRET);
    FileStatus file = loaded(SECRET);
    assertThat(file.getOwner()).isEqualTo("alice");
    assertThat(file.getMode()).isEqualTo(0600);
    assertClosedToBob(SECRET);
    assertThat(retained()).isEmpty();
  }

  @Test
  void inheritedPermissionsCostNoRow() {
    options.put("permissions.inherit", "true");
    startWith();
    client.setAttributes("/m", AttributeChanges.NONE.owner("alice").mode(0700));
    put("t/a");
    put("b");
    assertThat(loaded("t/a").getMode()).isEqualTo(0600);

    removeAndSync("t/a", "b");

    assertThat(client.count("/m").value().getFiles()).isZero();
    assertThat(retained()).isEmpty();
  }

  @Test
  void aChosenModeStaysWhenItsDirectoryIsOpenedMeanwhile() {
    options.put("permissions.inherit", "true");
    startWithSecret();
    client.changeTree("/m", TreeChanges.NONE.withOwner("alice").withMode("go="), progress -> {});
    removeAndSync(SECRET);
    client.setAttributes("/m", AttributeChanges.NONE.mode(0755));

    put(SECRET);
    put("t/new");

    assertClosedToBob("t/new");
    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead("t/p/"));
    BucketKeys keys = keysOf(bob, "/m");
    KeyQuery all = KeyQuery.of("");
    assertThat(keys.list(all.withCheckOnly(true)).join().getCheckRange()).isTrue();
    assertFails(ErrorCode.PERMISSION_DENIED, keys.checkListed(all, Optional.of("t/new")));
    assertFails(
        ErrorCode.PERMISSION_DENIED, keys.checkListed(all.withAfter("t/q"), Optional.empty()));
    keys.checkListed(all, Optional.of("s")).join();
    keys.checkListed(all.withAfter("u"), Optional.empty()).join();
    assertThat(loaded("t").getMode()).isEqualTo(0700);
    assertThat(loaded(SECRET).getMode()).isEqualTo(0600);
  }

  @Test
  void aDirectoryOfTheSameNameDoesNotOpenAFile() {
    startWithSecret();

    put(SECRET + "/below");
    load("/m", ALL);
    assertClosedToBob(SECRET);

    removeAndSync(SECRET + "/below");
    assertThat(loaded(SECRET).getMode()).isEqualTo(0600);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUserWhoCouldNotReadTheFileCannotWriteItsName(boolean overwrite) {
    startWithSecret("t/p/other");
    client.setAttributes("/m/t/p", AttributeChanges.NONE.mode(0777));
    removeAndSync(SECRET);

    assertThatThrownBy(
            () -> bob.createFile("/m/" + SECRET, FileOptions.DEFAULT.withOverwrite(overwrite)))
        .hasMessageContaining("private file of alice");
    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").beginWrite(List.of(SECRET)));
  }

  @Test
  void anExclusiveCreateKeepsTheNamePrivate() {
    startWithSecret("t/p/other");
    removeAndSync(SECRET);

    client.createFile("/m/" + SECRET, FileOptions.DEFAULT);
    put(SECRET);
    client.completeFile("/m/" + SECRET, CompleteOptions.DEFAULT);

    assertClosedToBob(SECRET);
  }

  @Test
  void aRewrittenFileStaysPrivateIfItsDirectoryIsRenamedBeforeItIsLoaded() {
    startWithSecret("t/p/other");
    removeAndSync(SECRET);
    put(SECRET);

    client.rename("/m/t/p", "/m/t/q", false);

    assertThat(loaded("t/q/secret").getMode()).isEqualTo(0600);
  }

  @Test
  void aStickyDirectoryReservesTheNameForItsOwner() {
    startWithSecret("t/p/other");
    client.setAttributes("/m/t/p", AttributeChanges.NONE.mode(01777));
    removeAndSync(SECRET);

    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").beginWrite(List.of(SECRET)));
  }

  @Test
  void aRecursiveChangeReachesDeletedNames() {
    startWithSecret("t/other", "u/private");
    client.setAttributes("/m/u/private", AttributeChanges.NONE.owner("alice"));
    removeAndSync(SECRET, "u/private");

    client.changeTree("/m/t", TreeChanges.NONE.withOwner("carol"), progress -> {});

    put(SECRET);
    put("u/private");
    assertThat(loaded(SECRET).getOwner()).isEqualTo("carol");
    assertThat(loaded("u/private").getOwner()).isEqualTo("alice");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void attributesThatNeedSeveralJournalEntriesAllReturn(boolean directoryStays) {
    String[] keys = IntStream.range(0, 40).mapToObj(i -> "t/f" + i).toArray(String[]::new);
    put(directoryStays ? "t/other" : "other");
    startWith(keys);
    load("/m", ALL);
    for (String key : keys) {
      client.setAttributes(
          "/m/" + key, AttributeChanges.NONE.xattr("large", ByteString.copyFrom(new byte[60_000])));
    }
    removeAndSync(keys);

    List.of(keys).forEach(this::put);

    load("/m", ALL);
    assertThat(keys).allMatch(key -> client.getStatus("/m/" + key).value().getXattrsCount() == 1);
  }

  @Test
  void aNameThatDoesNotReturnIsForgotten() throws InterruptedException {
    startWithSecret();
    removeAndSync(SECRET);

    new RetainedExpirer(RetainedExpirer.TTL).runOnce(master.leadership());
    assertThat(retained()).containsExactly(SECRET);
    new RetainedExpirer(Duration.ZERO).runOnce(master.leadership());
    assertThat(retained()).isEmpty();

    put(SECRET);
    assertThat(loaded(SECRET).getMode()).isEqualTo(0644);
  }
}
