package io.cadastre.stores.differential;

import io.cadastre.stores.differential.Scenario.Disturbance;
import io.cadastre.stores.differential.Scenario.Protection;
import io.cadastre.stores.differential.Transfer.View;
import io.cadastre.stores.differential.Transfer.Way;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hadoop.fs.permission.FsPermission;

/** Draws a tree from a seed, and then calls whose paths mostly fit the current tree. */
final class Generator {
  /** Few, so that they collide. Some need escaping, and some sort between "a" and "a/". */
  private static final List<String> NAMES =
      List.of("a", "a-1", "a.b", "b", "day=1", "_tmp", "x y+%41");

  private static final List<String> PATTERNS = List.of("*", "*/*", "a*", "{a,b}/*", "*/b");

  /** The owner keeps all rights, so that results do not depend on who runs the test. */
  private static final List<Integer> MODES = List.of(0755, 0750, 0700, 0777);

  private static final List<Disturbance> FAILURES =
      List.of(
          Disturbance.READ_ERROR,
          Disturbance.WRITE_ERROR,
          Disturbance.READ_ONLY,
          Disturbance.INTERRUPTION);

  private static final int TREE_ENTRIES = 14;

  private record Choice(int weight, Supplier<Call> call) {}

  private final List<Choice> choices =
      List.of(
          new Choice(2, () -> new Call.GetFileStatus(anyPath())),
          new Choice(2, () -> new Call.ListStatus(listed())),
          new Choice(1, () -> new Call.ListStatusIterator(listed())),
          new Choice(2, () -> new Call.ListFiles(listed(), chance(75))),
          new Choice(1, () -> new Call.GlobStatus(listed(), oneOf(PATTERNS))),
          new Choice(1, () -> new Call.GetContentSummary(listed())),
          new Choice(2, () -> new Call.Open(mostly(file()))),
          new Choice(
              3, () -> new Call.Create(mostly(deepPath()), content(), chance(50), chance(75))),
          new Choice(1, () -> new Call.Create(file(), content(), true, true)),
          new Choice(2, () -> new Call.Mkdirs(mostly(deepPath()), mode())),
          new Choice(3, () -> new Call.Delete(anyPath(), chance(60))),
          new Choice(5, move(() -> new Call.Rename(anyPath(), mostly(newPath())))),
          new Choice(1, move(() -> new Call.Rename(anyPath(), directoryOrRoot()))),
          new Choice(
              3, move(() -> new Call.FileContextRename(anyPath(), mostly(newPath()), chance(50)))),
          new Choice(2, move(() -> new Call.FileContextRename(file(), file(), true))),
          new Choice(1, move(() -> new Call.FileContextRename(directory(), directory(), true))),
          new Choice(3, () -> new Call.Outside(new Call.Create(file(), content(), true, true))),
          new Choice(2, () -> new Call.Outside(new Call.Create(deepPath(), content(), true, true))),
          new Choice(2, () -> new Call.Outside(new Call.Delete(anyPath(), true))),
          new Choice(2, () -> new Call.Outside(new Call.ChangeKind(anyPath(), content()))),
          new Choice(1, () -> new Call.SetPermission(anyPath(), mode())),
          new Choice(1, () -> new Call.SetTimes(anyPath(), timeMillis())));

  private final SplittableRandom random;
  private Tree tree;

  /** What the last change has added. Jobs often use such paths next. */
  private Tree recent = new Tree(new TreeMap<>());

  private int contents;
  private int calls;

  Generator(long seed) {
    random = new SplittableRandom(seed);
  }

  Tree initialTree() {
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    tree = new Tree(entries);
    while (entries.size() < TREE_ENTRIES) {
      String path = newPath();
      if (tree.exists(path)) {
        continue;
      }
      if (entries.size() < 3 || chance(25)) {
        entries.put(path + "/", new Tree.Entry("", oneOf(MODES), false));
      } else {
        String content = content();
        // An empty object can be moved without a copy, so archiving it proves nothing.
        boolean archived = !content.isEmpty() && chance(20);
        entries.put(path, new Tree.Entry(content, oneOf(MODES) & 0666, archived));
      }
    }
    return tree;
  }

  /** The first call is a recursive listing of one directory, so the tree is partly loaded. */
  Call next(Tree current) {
    if (calls++ == 0) {
      tree = current;
      return new Call.ListFiles(directory(), true);
    }
    if (!current.equals(tree)) {
      recent = current.minus(tree);
      tree = current;
    }
    return oneOf(
            choices.stream()
                .flatMap(choice -> Collections.nCopies(choice.weight(), choice).stream())
                .toList())
        .call()
        .get();
  }

  /** Draws new trees and a transfer on them. Redraws what no Hadoop client can make safe. */
  Scenario scenario(Store.Kind kind) {
    Tree disk = withoutArchives(initialTree());
    Tree store = withoutArchives(initialTree());
    Transfer transfer = transfer(kind, store, disk);
    while (!isVisible(transfer, kind, store)) {
      transfer = transfer(kind, store, disk);
    }
    Map<String, Protection> protections = new TreeMap<>();
    Tree both = Snapshot.join(store, disk);
    for (String path : both.paths()) {
      Protection protection = oneOf(List.of(Protection.values()));
      if (chance(40) && (protection != Protection.DEFAULT_ACL || both.isDirectory(path))) {
        protections.put(path, protection);
      }
    }
    tree = store;
    return new Scenario(
        store,
        disk,
        protections,
        directoryOrRoot(),
        transfer,
        disturbances(transfer),
        random.nextInt(chance(70) ? 3 : 12));
  }

  private static Tree withoutArchives(Tree drawn) {
    drawn.entries().replaceAll((key, old) -> new Tree.Entry(old.content(), old.mode(), false));
    return drawn;
  }

  private Transfer transfer(Store.Kind kind, Tree store, Tree disk) {
    List<View> mounts = List.of(View.MOUNT, View.MOUNT, View.SECOND_MOUNT);
    List<View> local =
        kind == Store.Kind.LOCAL
            ? List.of(View.DISK, View.DISK, View.STORE_URL, View.LINK)
            : List.of(View.DISK);
    Supplier<View> any =
        () -> chance(70) ? oneOf(mounts) : chance(70) ? oneOf(local) : View.STORE_URL;
    Way way = chance(25) ? Way.FILE_UTIL : oneOf(List.of(Way.values()));
    View from =
        switch (way) {
          case FROM_LOCAL, SHELL_MOVE_FROM_LOCAL -> oneOf(local);
          case TO_LOCAL, SHELL_MV -> oneOf(mounts);
          default -> any.get();
        };
    View to = way == Way.TO_LOCAL ? oneOf(local) : from.isCadastre() ? any.get() : oneOf(mounts);

    tree = from == View.DISK ? disk : store;
    String source = way == Way.STREAMS || chance(50) ? file() : directory();
    List<String> sources = new ArrayList<>(List.of(source));
    if (way != Way.TO_LOCAL && way != Way.FILE_CONTEXT && way != Way.STREAMS && chance(25)) {
      List<String> others = tree.without(source).files();
      List<String> namesakes =
          others.stream().filter(path -> Tree.name(path).equals(Tree.name(source))).toList();
      if (!others.isEmpty()) {
        sources.add(oneOf(namesakes.isEmpty() ? others : namesakes));
      }
    }
    boolean isFile = tree.isFile(source);
    tree = to == View.DISK ? disk : store;
    String target;
    if (sources.size() > 1) {
      target = directoryOrRoot();
    } else if (tree.exists(source) && chance(25)) {
      String inside = tree.isFile(source) ? source : Tree.child(source, oneOf(NAMES));
      target = oneOf(List.of(source, Tree.parent(source), inside));
    } else {
      target = isFile && chance(60) ? file() : chance(60) ? newPath() : directoryOrRoot();
    }
    boolean moves =
        switch (way) {
          case SHELL_MV, SHELL_MOVE_FROM_LOCAL -> true;
          case SHELL_CP, SHELL_CP_DIRECT, STREAMS -> false;
          default -> chance(70);
        };
    boolean overwrites = way == Way.TO_LOCAL || (way != Way.SHELL_MV && chance(80));
    return new Transfer(way, from, sources, to, target, moves, overwrites);
  }

  /**
   * Whether the client can learn of a transfer's mistakes. Hadoop does not tell it the other file
   * system's path, so it notices only a local source file that is its own target.
   */
  private static boolean isVisible(Transfer transfer, Store.Kind kind, Tree store) {
    if (transfer.way() == Way.SHELL_MV) {
      return transfer.from() == transfer.to();
    }
    if (!transfer.controlsTarget()) {
      return !transfer.overlaps() && !transfer.hasEqualNames();
    }
    if (transfer.sources().size() > 1 && transfer.overlaps()) {
      // A source can be replaced before the client sees it.
      return transfer.way() == Way.FROM_LOCAL;
    }
    return transfer.controlsSources()
        || !transfer.overlaps()
        || (kind == Store.Kind.LOCAL
            && System.getProperty("os.name").equals("Linux")
            && transfer.sources().stream().allMatch(store::isFile));
  }

  private List<Disturbance> disturbances(Transfer transfer) {
    if (chance(45)) {
      return List.of();
    }
    // A job that rewrites a file from its own streams means to be the last writer.
    boolean rewrites = transfer.way() == Way.STREAMS && transfer.overlaps();
    if (!transfer.controlsSources() || rewrites || chance(45)) {
      return List.of(oneOf(FAILURES));
    }
    Disturbance writer =
        oneOf(List.of(Disturbance.EARLIER_FILE, Disturbance.NEW_FILE, Disturbance.NEW_VERSION));
    return chance(70) ? List.of(writer, Disturbance.SYNC) : List.of(writer);
  }

  /** Redraws most renames into the source itself, which a small tree would make too frequent. */
  private Supplier<Call> move(Supplier<Call.Move> draw) {
    return () -> {
      Call.Move move = draw.get();
      while (Tree.isWithin(move.destination(), move.path()) && chance(80)) {
        move = draw.get();
      }
      return move;
    };
  }

  /** Never the root, which is a mount point on one side only. */
  private String anyPath() {
    if (chance(80)) {
      return chance(50) ? file() : directory();
    }
    return chance(40) ? newPath() : Tree.child(anyPath(), oneOf(NAMES)) + (chance(50) ? "/b" : "");
  }

  private String mostly(String path) {
    return chance(70) ? path : anyPath();
  }

  private String listed() {
    return mostly(directoryOrRoot());
  }

  private String file() {
    return existing(Tree::files);
  }

  private String directory() {
    return existing(Tree::directories);
  }

  private String existing(Function<Tree, List<String>> kind) {
    List<String> paths = kind.apply(chance(30) && !kind.apply(recent).isEmpty() ? recent : tree);
    return oneOf(paths.isEmpty() ? NAMES : paths);
  }

  private String directoryOrRoot() {
    return random.nextInt(tree.directories().size() + 1) == 0 ? "" : directory();
  }

  /** A name in an existing directory. It may be taken. */
  private String newPath() {
    return Tree.child(directoryOrRoot(), oneOf(NAMES));
  }

  /** A new path whose parent is sometimes missing. */
  private String deepPath() {
    return chance(70) ? newPath() : Tree.child(newPath(), oneOf(NAMES));
  }

  /** Empty or unique. Many have the same length, so a size does not identify a file. */
  private String content() {
    return chance(15) ? "" : "v" + ++contents + (chance(30) ? "-with-more-bytes" : "");
  }

  private FsPermission mode() {
    return new FsPermission(oneOf(MODES));
  }

  private long timeMillis() {
    return 1000L * random.nextInt(1, 1_000_000_000);
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
