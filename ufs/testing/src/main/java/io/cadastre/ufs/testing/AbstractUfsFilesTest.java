package io.cadastre.ufs.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsFiles.Entry;
import io.cadastre.ufs.spi.UfsSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@link UfsFiles} promises, as tests. The module of a store that keeps files extends it. */
public abstract class AbstractUfsFilesTest {
  private static final int MAX_BYTES = UfsFiles.MOST_BYTES;

  private UfsFiles files;

  /** Opens the files of one root, which exists; the first time in a test it is empty. */
  protected abstract UfsFiles open(UfsSettings settings) throws Exception;

  /** Before each test: a new root. */
  protected abstract void makeRoot() throws Exception;

  /** Options to open with. */
  protected Map<String, String> options() {
    return Map.of();
  }

  @BeforeEach
  final void openFiles() throws Exception {
    makeRoot();
    files = open(settings());
  }

  /** Pages so small that a list has several. */
  private UfsSettings settings() {
    return UfsSettings.of(options()).withListingPageEntries(3);
  }

  @AfterEach
  final void closeFiles() {
    if (files != null) {
      files.close();
    }
  }

  protected final UfsFiles files() {
    return files;
  }

  /** A deadline that no healthy store needs. */
  protected static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(60));
  }

  protected static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  protected final boolean create(String file, String text) {
    return files.create(file, bytes(text), soon());
  }

  protected final String text(String file) {
    return new String(files.read(file, MAX_BYTES, soon()), StandardCharsets.UTF_8);
  }

  /** Without the times, which are looked at here. */
  private List<Entry> list(String directory) {
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : files.list(directory, soon())) {
      long age = System.currentTimeMillis() - entry.modifiedMillis();
      assertThat(entry.isDirectory() || Math.abs(age) < 600_000).as(entry.toString()).isTrue();
      entries.add(new Entry(entry.name(), entry.isDirectory(), entry.bytes(), 0));
    }
    return entries;
  }

  protected static void fails(ThrowingCallable call, Kind... kinds) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isIn((Object[]) kinds));
  }

  @Test
  void aListingAsOfATimeOmitsLaterFiles() {
    files.create("a/b", bytes("content"), soon());
    long written = files.list("a", soon()).get(0).modifiedMillis();
    // Some listings round to seconds.
    long after = written + 1_000;
    assertThat(files.listAsOf("a", written - 1_000, soon())).isEmpty();
    assertThat(files.listAsOf("", after, soon()))
        .extracting(UfsFiles.Entry::name)
        .containsExactly("a");
    assertThat(files.listAsOf("a", after, soon()))
        .extracting(UfsFiles.Entry::name)
        .containsExactly("b");
    assertThat(files.readAsOf("a/b", after, MAX_BYTES, soon())).isEqualTo(bytes("content"));
  }

  @Test
  void aFileIsReadAsItWasMade() {
    assertThat(create("f", "some bytes")).isTrue();
    assertThat(create("empty", "")).isTrue();
    assertThat(text("f")).isEqualTo("some bytes");
    assertThat(text("empty")).isEmpty();
  }

  @Test
  void theLongestFileIsWholeToo() {
    byte[] long1 = new byte[MAX_BYTES];
    new Random(1).nextBytes(long1);
    assertThat(files.create("d/long", long1, soon())).isTrue();
    assertThat(files.read("d/long", MAX_BYTES, soon())).isEqualTo(long1);
    assertThat(list("d")).containsExactly(new Entry("long", false, MAX_BYTES, 0));
  }

  @Test
  void aLongerFileIsNotBegun() {
    assertThatThrownBy(() -> files.create("f", new byte[MAX_BYTES + 1], soon()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(files.list("", soon())).isEmpty();
  }

  @Test
  void whoeverWantsLessGetsNothingOfMore() {
    create("f", "1234");
    assertThat(files.read("f", 4, soon())).isEqualTo(bytes("1234"));
    fails(() -> files.read("f", 3, soon()), Kind.REFUSED);
  }

  @Test
  void theDirectoriesAboveAreMade() {
    assertThat(create("a/b/c/f", "1")).isTrue();
    assertThat(create("a/b/g", "22")).isTrue();
    assertThat(list("")).containsExactly(new Entry("a", true, 0, 0));
    assertThat(list("a/b"))
        .containsExactly(new Entry("c", true, 0, 0), new Entry("g", false, 2, 0));
  }

  @Test
  void noFileIsReplaced() {
    create("d/f", "first");
    assertThat(create("d/f", "second")).isFalse();
    assertThat(text("d/f")).isEqualTo("first");
    assertThat(list("d")).containsExactly(new Entry("f", false, 5, 0));
  }

  /** False for a bucket that does not enforce If-None-Match on PutObject. */
  protected boolean createsExclusively() {
    return true;
  }

  @Test
  void oneOfManyMakesAFileAndItIsThatOnes() throws Exception {
    assumeTrue(createsExclusively(), "the store cannot make a create conditional");
    int makers = 8;
    ExecutorService pool = Executors.newFixedThreadPool(makers);
    try {
      CyclicBarrier together = new CyclicBarrier(makers);
      List<Callable<Boolean>> all = new ArrayList<>();
      for (int i = 0; i < makers; i++) {
        byte[] own = ("maker " + i).repeat(10_000).getBytes(StandardCharsets.UTF_8);
        all.add(() -> {
          together.await();
          return files.create("d/f", own, soon());
        });
      }
      int winner = -1;
      List<Future<Boolean>> made = pool.invokeAll(all);
      for (int i = 0; i < makers; i++) {
        if (made.get(i).get()) {
          assertThat(winner).isNegative();
          winner = i;
        }
      }
      assertThat(text("d/f")).isEqualTo(("maker " + winner).repeat(10_000));
      assertThat(files.list("d", soon())).hasSize(1);
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void aListIsInOrderHoweverManyPagesItHas() {
    for (String name : List.of("b", "a", "\u00e9", "B", "10", "9", "a b", "%41", "c+d")) {
      create("d/" + name, name);
    }
    assertThat(files.list("d", soon()))
        .extracting(Entry::name)
        .containsExactly("%41", "10", "9", "B", "a", "a b", "b", "c+d", "\u00e9");
    assertThat(text("d/%41")).isEqualTo("%41");
  }

  @Test
  void whatIsNotThereIsAbsent() {
    create("f", "1");
    assertThat(files.list("no/such", soon())).isEmpty();
    fails(() -> files.read("no/such", MAX_BYTES, soon()), Kind.ABSENT);
    fails(() -> files.read("g", MAX_BYTES, soon()), Kind.ABSENT);
  }

  @Test
  void aDirectoryIsNoFile() {
    create("d/f", "1");
    fails(() -> files.read("d", MAX_BYTES, soon()), Kind.REFUSED, Kind.ABSENT);
    files.delete("d", soon());
    assertThat(text("d/f")).isEqualTo("1");
    files.delete("d/f", soon());
    files.delete("d", soon());
    assertThat(list("")).isEmpty();
  }

  @Test
  void aDeletedFileIsGoneAndCanBeMadeAgain() {
    create("d/f", "1");
    create("d/g", "2");
    files.delete("d/f", soon());
    files.delete("d/f", soon());
    files.delete("no/such", soon());
    assertThat(list("d")).containsExactly(new Entry("g", false, 1, 0));
    assertThat(create("d/f", "3")).isTrue();
    assertThat(text("d/f")).isEqualTo("3");
  }

  @Test
  void whoeverOpensThemNextFindsThem() throws Exception {
    create("d/f", "1");
    files.close();
    fails(() -> files.read("d/f", MAX_BYTES, soon()), Kind.UNAVAILABLE);
    fails(() -> create("d/g", "2"), Kind.UNAVAILABLE);
    files = open(settings());
    assertThat(text("d/f")).isEqualTo("1");
    assertThat(create("d/f", "2")).isFalse();
    assertThat(files.list("d", soon())).hasSize(1);
  }

  @Test
  void afterTheDeadlineNothingIsBegun() {
    StoreDeadline over = StoreDeadline.afterMillis(0);
    fails(() -> files.create("f", bytes("1"), over), Kind.UNAVAILABLE);
    fails(() -> files.read("f", MAX_BYTES, over), Kind.UNAVAILABLE);
    fails(() -> files.list("", over), Kind.UNAVAILABLE);
    fails(() -> files.delete("f", over), Kind.UNAVAILABLE);
    assertThat(files.list("", soon())).isEmpty();
  }

  @Test
  void malformedPathsAreDefectsOfTheCaller() {
    for (String path : List.of("/a", "a/", "a//b", "..", "a/../b", "")) {
      assertThatThrownBy(() -> create(path, "1"))
          .as(path)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aUriNamesAFile() {
    assertThat(files.uriOf("d/f")).startsWith(files.uriOf("")).endsWith("/d/f");
  }
}
