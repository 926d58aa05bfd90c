package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.Converters;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.format.FindRange;
import io.cadastre.cli.format.ListingFormat.Entry;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.StatusText;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.Glob;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

@Command(name = "find", description = "Print the paths in a subtree that match all conditions.")
final class FindCommand extends EachPathCommand {
  private static final String TYPES = "fdl";

  @Option(
      names = {"--name", "-name"},
      paramLabel = "GLOB",
      converter = Converters.Pattern.class,
      description = "Match the last path component against a pattern: *, ?, [a-z], [!a-z].")
  private Glob name;

  @Option(
      names = {"--iname", "-iname"},
      paramLabel = "GLOB",
      description = "Like --name, but case-insensitive.")
  private String nameInAnyCase;

  @Option(
      names = {"--maxdepth", "-maxdepth"},
      paramLabel = "N",
      description =
          "Maximum depth; 0 is the path itself, and 1 its direct children. Deeper entries are"
              + " not read.")
  private int maxDepth = TreeWalk.UNLIMITED;

  @Option(
      names = {"--mindepth", "-mindepth"},
      paramLabel = "N",
      description =
          "Minimum depth. By default, the starting directory is left out unless --maxdepth is 0;"
              + " pass 0 to include it, as find(1) does.")
  private Integer minDepth;

  @Option(
      names = {"--type", "-type"},
      paramLabel = "TYPE",
      description = "Entry type: f (file), d (directory) or l (symlink).")
  private String type;

  @Option(
      names = "--larger",
      paramLabel = "SIZE",
      description = "Larger than this size, such as 64MB.")
  private String larger;

  @Option(
      names = "--newer",
      paramLabel = "DURATION",
      description =
          "Modified within this duration, such as 24h (by this machine's clock), or since"
              + " a point in time, such as 2026-12-17 or '2026-12-17 14:30' (seconds and time"
              + " zone are optional).")
  private String newer;

  @Option(
      names = {"--size", "-size"},
      paramLabel = "[+-]N[UNIT]",
      parameterConsumer = SignedArgument.class,
      description =
          "More than (+N), less than (-N) or exactly N units, as in find(1): the size is rounded"
              + " up to the unit. Units: c (bytes), w (2 bytes), b (512 bytes, the default), k, M,"
              + " G. May be repeated.")
  private List<String> sizeTests = new ArrayList<>();

  @Option(
      names = {"--mtime", "-mtime"},
      paramLabel = "[+-]N",
      parameterConsumer = SignedArgument.class,
      description =
          "Modified more than (+N), less than (-N) or exactly N days ago, as in find(1): the age"
              + " is rounded down to whole days. Never matches a directory without a modification"
              + " time. May be repeated.")
  private List<String> ageTests = new ArrayList<>();

  @Option(
      names = {"-0", "-print0"},
      description = "End each path with a NUL byte instead of a newline, for xargs -0.")
  private boolean zero;

  @Mixin private ReadMixin read;

  private Glob anyCase;
  private long above;
  private FindRange sizes;
  private FindRange times;

  /** Takes a negative number as the value, even {@code -0}, which is also an option. */
  static final class SignedArgument implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
      boolean missing = arguments.isEmpty() || arguments.peek().matches("--?[a-z].*");
      option.<List<String>>getValue().add(missing ? "" : arguments.pop());
    }
  }

  @Override
  protected void check() {
    if (zero && json()) {
      throw CliFailure.usage("-0 and --json cannot be combined; JSON output has one line per path");
    }
    if (type != null && (type.length() != 1 || !TYPES.contains(type))) {
      throw MetadataException.invalid("--type", "got '" + type + "'; expected f, d or l");
    }
    above = larger == null ? -1 : SizeText.parse(larger, "--larger");
    sizes = sizeTests.stream().map(FindRange::ofSize).reduce(FindRange.ALL, FindRange::and);
    long now = System.currentTimeMillis();
    times =
        ageTests.stream()
            .map(text -> FindRange.ofAge(text, now))
            .reduce(newer == null ? FindRange.ALL : FindRange.atLeast(since(now)), FindRange::and);
    if (maxDepth < 0) {
      throw MetadataException.invalid("--maxdepth", "got " + maxDepth + "; expected 0 or more");
    }
    if (minDepth != null && minDepth < 0) {
      throw MetadataException.invalid("--mindepth", "got " + minDepth + "; expected 0 or more");
    }
    anyCase = nameInAnyCase == null ? null : checked(nameInAnyCase);
  }

  private long since(long nowMillis) {
    return newer.strip().equals("0")
        ? nowMillis
        : TimeText.parseSince(newer, "--newer", nowMillis, context().environment().zone());
  }

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    ListOptions options = ListOptions.DEFAULT.withRead(read.options(address().configuration()));
    if (times.min() != Long.MIN_VALUE) {
      options = options.withSkipOlderThanMillis(times.min());
    }
    Staleness staleness = new Staleness(output());
    if (maxDepth == 0 || (minDepth != null && minDepth == 0)) {
      Answer<FileStatus> start = client.getStatus(path.toString(), options.read());
      staleness.look(start.served());
      printMatches(path, List.of(new Entry(start.value(), path.toString())));
      if (maxDepth == 0 || start.value().getKind() != InodeKind.DIRECTORY) {
        return ExitCodes.OK;
      }
    }
    new TreeWalk(client, options, staleness, entries -> printMatches(path, entries), this::report)
        .walk(path, maxDepth);
    return ExitCodes.OK;
  }

  private void printMatches(NamespacePath start, List<Entry> entries) {
    entries.stream()
        .filter(entry -> minDepth == null || depthOf(entry) - start.depth() >= minDepth)
        .filter(this::matches)
        .forEach(this::print);
    output().flush();
  }

  private static Glob checked(String glob) {
    try {
      return Glob.ignoringCase(glob);
    } catch (IllegalArgumentException e) {
      throw CliFailure.usage(e.getMessage());
    }
  }

  private static int depthOf(Entry entry) {
    return entry.path().equals("/") ? 0 : (int) entry.path().chars().filter(c -> c == '/').count();
  }

  private boolean matches(Entry entry) {
    char letter = StatusText.typeLetter(entry.status());
    String last = entry.path().substring(entry.path().lastIndexOf('/') + 1);
    return (name == null || name.matches(last))
        && (anyCase == null || anyCase.matches(last))
        && (type == null || type.charAt(0) == (letter == '-' ? 'f' : letter))
        && entry.status().getSize() > above
        && sizes.contains(entry.status().getSize())
        && (ageTests.isEmpty() || entry.status().hasMtimeMillis())
        && times.contains(entry.status().getMtimeMillis());
  }

  private void print(Entry entry) {
    if (json()) {
      output().json(StatusJson.of(entry.status(), entry.path()));
    } else if (zero) {
      output().text(entry.path() + '\0');
    } else {
      output().line(output().name(entry.path()));
    }
  }
}
