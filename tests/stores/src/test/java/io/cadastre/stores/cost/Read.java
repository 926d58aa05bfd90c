package io.cadastre.stores.cost;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.stores.cost.Contents.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongBiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.RemoteIterators;

/**
 * A kind of read of a directory.
 *
 * @param bare the requests that a good client of the bucket needs for the same answer
 * @param expected the correct answer, whose items are compared as text in any order
 */
record Read(
    String name,
    Freshness freshness,
    ToLongBiFunction<Contents, String> bare,
    BiFunction<Contents, String, Stream<?>> expected,
    Call call) {

  /** When a read must send no request. */
  enum Freshness {
    /** After a sync of the subtree, and when the read is repeated. */
    REPEATED,
    /** After a sync of the subtree, if no mount is below it. A forwarded page loads nothing. */
    SYNCED,
    NEVER
  }

  /** Runs a read through a client. */
  @FunctionalInterface
  interface Call {
    List<?> run(Lake lake, String directory) throws Exception;
  }

  private static final Pattern INVENTORY_ROW =
      Pattern.compile("\"path\":\"(.*?)\".*\"type\":\"(.*?)\".*\"size\":(\\d+)");

  static final Read RECURSIVE_LISTING =
      recursive("recursive listing", Contents::subtree, (lake, at) -> list(lake, at, true));

  /**
   * The reads that show the state after their sync, so that a change during it has a known effect.
   */
  static final Set<String> OF_ONE_STATE =
      Set.of(
          "recursive listing",
          "fs count",
          "fs du",
          "fs inventory",
          "Hadoop listFiles",
          "Hadoop getContentSummary");

  static final String ALL_KEYS = "gateway, all keys";

  /** The reads of the clients that run in this process. */
  static final List<Read> ON_THE_JVM =
      List.of(
          RECURSIVE_LISTING,
          plain("listing", Contents::children, (lake, at) -> list(lake, at, false)),
          recursive("fs du", Read::sizesOfChildren, Read::du),
          new Read(
              ALL_KEYS,
              Freshness.SYNCED,
              Contents::pagesOfKeys,
              Contents::keys,
              (lake, at) -> keys(lake, at, null)),
          recursive("Hadoop listFiles", Contents::files, (lake, at) -> listFiles(lake.testbed, at)),
          recursive("fs count", Read::totals, Read::count),
          twoLevels("fs ls with a glob", Read::pathsOfGrandchildren, Read::glob),
          recursive(
              "fs find",
              Read::parquetFiles,
              (lake, at) -> fs(lake, "find", at, "--name", "*.parquet")),
          new Read(
              "wait",
              Freshness.NEVER,
              (contents, at) -> 1,
              (contents, at) -> Stream.of(contents.dataFile(at)),
              Read::waitForFile),
          recursive("fs inventory", Contents::subtree, Read::inventory),
          plain(
              "Hadoop listStatus",
              Contents::children,
              (lake, at) -> entries(lake.testbed.hadoop.listStatus(new Path(at)))),
          recursive("watch from existing", Contents::subtree, Read::watch),
          new Read(
              "gateway, one directory",
              Freshness.SYNCED,
              Contents::pagesOfDirectory,
              Contents::delimitedKeys,
              (lake, at) -> keys(lake, at, "/")),
          recursive("Hadoop getContentSummary", Read::totals, Read::contentSummary),
          twoLevels(
              "Hadoop globStatus",
              Contents::grandchildren,
              (lake, at) -> entries(lake.testbed.hadoop.globStatus(new Path(at + "/*/*")))),
          recursive(
              "fs ls -R",
              (contents, at) -> contents.subtree(at).map(Entry::path),
              (lake, at) -> fs(lake, "ls", "-R", "-C", at)),
          new Read(
              "stat",
              Freshness.REPEATED,
              (contents, at) -> 1,
              (contents, at) -> Stream.of(contents.dataFile(at)),
              Read::stat));

  static final List<Read> IN_PYTHON =
      List.of(
          recursive(
              "Python find",
              (contents, at) -> contents.files(at).map(Entry::path),
              python("fs.find(path)")),
          plain(
              "Python ls",
              (contents, at) -> contents.children(at).map(Entry::path),
              python("fs.ls(path, detail=False)")),
          recursive(
              "Python du",
              (contents, at) -> Stream.of(contents.bytes(at)),
              python("[fs.du(path)]")),
          twoLevels("Python glob", Read::pathsOfGrandchildren, python("fs.glob(path + '/*/*')")),
          recursive(
              "Python glob with **",
              Read::parquetFiles,
              python("fs.glob(path + '/**/*.parquet')")));

  private static Read recursive(
      String name, BiFunction<Contents, String, Stream<?>> expected, Call call) {
    return new Read(name, Freshness.REPEATED, Contents::pagesOfSubtree, expected, call);
  }

  private static Read plain(
      String name, BiFunction<Contents, String, Stream<?>> expected, Call call) {
    return new Read(name, Freshness.REPEATED, Contents::pagesOfDirectory, expected, call);
  }

  private static Read twoLevels(
      String name, BiFunction<Contents, String, Stream<?>> expected, Call call) {
    return new Read(name, Freshness.REPEATED, Contents::pagesOfTwoLevels, expected, call);
  }

  private static Call python(String expression) {
    return (lake, directory) -> lake.testbed.python(expression, directory);
  }

  private static Stream<String> parquetFiles(Contents contents, String directory) {
    return contents.files(directory).map(Entry::path).filter(path -> path.endsWith(".parquet"));
  }

  private static Stream<String> pathsOfGrandchildren(Contents contents, String directory) {
    return contents.grandchildren(directory).map(Entry::path);
  }

  private static Stream<String> sizesOfChildren(Contents contents, String directory) {
    return contents
        .children(directory)
        .map(child ->
            (child.isDirectory() ? contents.bytes(child.path()) : child.size())
                + " "
                + child.path());
  }

  private static Stream<String> totals(Contents contents, String directory) {
    long files = contents.files(directory).count();
    long directories = contents.subtree(directory).count() - files + 1;
    return Stream.of(directories + " " + files + " " + contents.bytes(directory));
  }

  private static List<Entry> list(Lake lake, String directory, boolean recursive) {
    List<Entry> entries = new ArrayList<>();
    try (ListStream pages =
        lake.testbed.client.list(directory, ListOptions.DEFAULT.withRecursive(recursive))) {
      pages.forEachRemaining(page ->
          page.entries()
              .forEach(each ->
                  entries.add(
                      entry(recursive ? each.getPath() : directory + "/" + each.getName(), each))));
    }
    return entries;
  }

  private static List<Entry> stat(Lake lake, String directory) {
    String path = lake.contents().dataFile(directory).path();
    return List.of(entry(path, lake.testbed.client.getStatus(path).value()));
  }

  private static List<Entry> waitForFile(Lake lake, String directory) {
    String path = lake.contents().dataFile(directory).path();
    return lake.testbed.client.waitFor(path, Duration.ZERO).stream()
        .map(found -> entry(path, found.value()))
        .toList();
  }

  private static Entry entry(String path, FileStatus status) {
    return new Entry(path, status.getKind() == InodeKind.DIRECTORY, status.getSize());
  }

  private static List<Entry> watch(Lake lake, String directory) {
    MetadataClient client = lake.testbed.client;
    NavigableMap<String, Entry> copy = new TreeMap<>();
    client.feeds().create(directory, FeedOptions.DEFAULT);
    try {
      client
          .feeds()
          .changes(directory, FeedStart.EXISTING)
          .forEachRemaining(change -> apply(change, copy));
    } finally {
      client.feeds().remove(directory);
    }
    copy.remove(directory);
    return List.copyOf(copy.values());
  }

  private static void apply(FeedChange change, NavigableMap<String, Entry> copy) {
    String path = change.getPath();
    if (change.getKind() == FeedChange.Kind.DELETED || change.getKind() == FeedChange.Kind.RESET) {
      copy.subMap(path + "/", path + "0").clear();
    }
    if (change.getKind() == FeedChange.Kind.DELETED) {
      copy.remove(path);
    } else {
      boolean isDirectory = change.getInode().getKind() == InodeKind.DIRECTORY;
      copy.put(path, new Entry(path, isDirectory, change.getInode().getSize()));
    }
  }

  /** The lines of a command, with one space between columns. */
  private static List<String> fs(Lake lake, String... arguments) {
    String[] command = Stream.concat(Stream.of("fs"), Stream.of(arguments)).toArray(String[]::new);
    return lake.testbed
        .shell
        .run(command)
        .succeeds()
        .out()
        .lines()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .toList();
  }

  private static List<String> du(Lake lake, String directory) {
    return fs(lake, "du", directory);
  }

  private static List<String> count(Lake lake, String directory) {
    return List.of(fs(lake, "count", directory).get(0).replace(" " + directory, ""));
  }

  /** The command fails if nothing matches. */
  private static List<String> glob(Lake lake, String directory) {
    return lake.testbed
        .shell
        .run("fs", "ls", "-d", "-C", directory + "/*/*")
        .out()
        .lines()
        .toList();
  }

  private static List<Entry> inventory(Lake lake, String directory) {
    return fs(lake, "inventory", directory).stream()
        .flatMap(line -> INVENTORY_ROW.matcher(line).results())
        .map(row ->
            new Entry(row.group(1), row.group(2).equals("directory"), Long.parseLong(row.group(3))))
        .toList();
  }

  private static List<String> keys(Lake lake, String directory, String delimiter)
      throws IOException {
    return lake.testbed.throughGateway(s3 -> {
      Map<String, Long> sizes = new TreeMap<>();
      s3.listObjectsV2Paginator(request ->
              request.bucket(Testbed.BUCKET).prefix(lake.prefixOf(directory)).delimiter(delimiter))
          .forEach(page -> {
            page.contents().forEach(object -> sizes.put(object.key(), object.size()));
            page.commonPrefixes().forEach(common -> sizes.put(common.prefix(), 0L));
          });
      return sizes.entrySet().stream()
          .map(each -> Contents.entry(lake.pathOf(each.getKey()), each.getValue()).toString())
          .toList();
    });
  }

  static List<Entry> listFiles(Testbed testbed, String directory) throws IOException {
    return RemoteIterators.toList(testbed.hadoop.listFiles(new Path(directory), true)).stream()
        .map(Read::entry)
        .toList();
  }

  private static List<String> contentSummary(Lake lake, String directory) throws IOException {
    ContentSummary summary = lake.testbed.hadoop.getContentSummary(new Path(directory));
    return List.of(
        summary.getDirectoryCount() + " " + summary.getFileCount() + " " + summary.getLength());
  }

  private static List<Entry> entries(org.apache.hadoop.fs.FileStatus[] statuses) {
    return Arrays.stream(statuses).map(Read::entry).toList();
  }

  private static Entry entry(org.apache.hadoop.fs.FileStatus status) {
    return new Entry(status.getPath().toUri().getPath(), status.isDirectory(), status.getLen());
  }
}
