package io.cadastre.stores.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The differential test accepts what the manual lists, and rejects similar wrong outcomes. */
class OracleTest {
  private static final Result TRUE = Result.returned(true);
  private static final Result FALSE = Result.returned(false);
  private static final Result ERROR = Result.thrown(new IOException("refused"));
  private static final Result NOT_FOUND = Result.thrown(new FileNotFoundException());
  private static final Tree TREE = tree("a", "b", "d/", "d/f");

  private static Tree tree(String... keys) {
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    for (String key : keys) {
      entries.put(key, new Tree.Entry(key.endsWith("/") ? "" : key, 0, false));
    }
    return new Tree(entries);
  }

  private static Step step(
      Call call, Result bare, Tree bareTree, Result cadastre, Tree cadastreTree) {
    return new Step(
        Store.Kind.S3,
        TREE,
        call,
        new Step.Outcome(bare, bareTree),
        new Step.Outcome(cadastre, cadastreTree));
  }

  /** The cells of the table below a heading of the manual's Hadoop section. */
  private static Stream<String[]> rows(String heading) throws IOException {
    return Files.readAllLines(Path.of("../../docs/clients/differences.md")).stream()
        .dropWhile(line -> !line.equals("## Hadoop"))
        .dropWhile(line -> !line.equals("### " + heading))
        .dropWhile(line -> !line.startsWith("|---"))
        .skip(1)
        .takeWhile(line -> line.startsWith("| "))
        .map(line -> line.substring(2).split(" \\| ", -1));
  }

  @Test
  void theManualListsExactlyTheAcceptedDifferences() throws IOException {
    assertThat(rows("Intended differences").map(row -> List.of(row[0], row[1])))
        .containsExactlyElementsOf(
            Stream.of(Difference.values())
                .map(row -> List.of(row.title(), row.schemes()))
                .toList());
  }

  @Test
  void aFailedCallMustChangeNothingEvenIfTheBareClientDoes() {
    Call call = new Call.FileContextRename("a", "b", true);
    for (Tree damaged : List.of(TREE.without("b"), tree("a", "b", "copy", "d/", "d/f"))) {
      assertThat(step(call, ERROR, damaged, ERROR, TREE).isAcceptable()).isTrue();
      assertThat(step(call, ERROR, damaged, ERROR, damaged).isAcceptable()).isFalse();
    }
  }

  @Test
  void noDifferenceExcusesAWrongOutcome() {
    Tree moved = TREE.moved("a", "d/a");
    Result done = Result.returned(Call.DONE);
    assertThat(
            List.of(
                step(new Call.Rename("a", "d/a"), TRUE, moved, ERROR, TREE),
                step(new Call.Rename("a", "d"), TRUE, moved, FALSE, TREE),
                step(new Call.Rename("a", "d"), TRUE, moved, TRUE, TREE.without("a")),
                step(new Call.Rename("a", "a"), TRUE, TREE, TRUE, TREE.without("a")),
                step(new Call.Rename("a", "b"), ERROR, TREE, TRUE, TREE.moved("a", "b")),
                step(new Call.Delete("d", true), TRUE, TREE.without("d"), ERROR, TREE),
                step(new Call.Delete("a/x", true), FALSE, TREE, TRUE, TREE.without("a")),
                step(new Call.Open("x"), NOT_FOUND, TREE, ERROR, TREE),
                step(new Call.Create("d/f", "d/f", true, false), done, TREE, NOT_FOUND, TREE),
                step(new Call.SetTimes("a", 1), done, TREE, NOT_FOUND, TREE)))
        .noneMatch(Step::isAcceptable);
  }

  @Test
  void anOverwriteMayOnlyDropTheRightsThatTheOldFileLacked() {
    Result done = Result.returned(Call.DONE);
    IntFunction<Tree> withMode =
        mode -> new Tree(new TreeMap<>(Map.of("a", new Tree.Entry("text", mode, false))));
    IntPredicate accepts =
        mode ->
            new Step(
                    Store.Kind.HDFS,
                    withMode.apply(0660),
                    new Call.Create("a", "text", true, true),
                    new Step.Outcome(done, withMode.apply(0644)),
                    new Step.Outcome(done, withMode.apply(mode)))
                .isAcceptable();
    assertThat(accepts).accepts(0640).rejects(0600, 0660, 0664);
  }

  @Test
  void shrinkingKeepsOnlyWhatTheFailureNeeds() throws IOException {
    List<Call> all = IntStream.range(0, 20).<Call>mapToObj(i -> new Call.Open("f" + i)).toList();
    List<Call> needed = List.of(all.get(3), all.get(11), all.get(19));
    Step original = step(all.get(19), TRUE, TREE, ERROR, TREE);
    Step other = step(all.get(19), TRUE, TREE, NOT_FOUND, TREE);
    Failure.Replay replay =
        (tree, calls) ->
            tree.isFile("d/f")
                ? Optional.of(
                    new Failure(tree, calls, calls.containsAll(needed) ? original : other))
                : Optional.empty();
    assertThat(new Failure(TREE, all, original).shrink(replay))
        .isEqualTo(new Failure(tree("d/", "d/f"), needed, original));
  }
}
