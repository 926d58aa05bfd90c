package io.cadastre.cli;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.tools.StorageTools;
import io.cadastre.core.error.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Writes docs/reference/cli.md from the commands themselves: a new option cannot be left out of it.
 */
final class CliReference {
  private static final String INTRODUCTION =
      """
      # The command line

      This page is generated from the commands; a test checks that it is up to date.

      `cadastre GROUP COMMAND [OPTIONS] [PARAMETERS]`. Options may appear anywhere after the
      command, before or after its parameters. `--` ends the options.

      ## Which cluster

      A command uses the first of these that is set:

      1. `--masters HOST:PORT,...` (or `-Dcadastre.masters=...`): client ports of the masters
      2. `$CADASTRE_MASTERS`
      3. the configuration file (`--conf`, `$CADASTRE_CONF`, `conf/cadastre-site.properties` of the
         installation): `cadastre.masters`, else the client ports of `cadastre.cluster.members`
      4. your most recent local cluster (`cadastre local start`), which is also the default of the
         `local` commands

      To find the leader, a command queries all masters concurrently. An unresponsive master delays
      the command by half a second.

      ## Paths

      A path that contains `*` or `?` is a glob pattern, and may then also use `[a-z]` and `[!a-z]`:
      `cadastre fs ls '/logs/2026-*'`. Quote the pattern, so that your shell does not expand it.
      Wildcards do not match a leading dot. If a path with exactly that name exists, the command
      uses it instead of expanding the pattern. `--literal` turns patterns off; use it in scripts
      that pass on arbitrary names. `mkdir` and `touch` never expand patterns. The patterns of one
      command may match at most 100,000 paths, and each takes one listing.

      Command names in the style of `hdfs dfs`, such as `cadastre fs -ls`, also work.

      ## Times

      `--to-time` and `--newer` take a point in time:

      | form | examples |
      |---|---|
      | a date, with or without a time | `2026-12-17`, `2026-12-17 14:30`, `2026/12/17 9:05:30.25` |
      | with an offset or a zone | `2026-12-17T14:30Z`, `2026-12-17 14:30:00 +0100`, `2026-12-17 14:30 Europe/Berlin` |
      | the output of `date`, git or systemd | `Thu Dec 17 14:30:00 UTC 2026`, `Thu, 17 Dec 2026 14:30:00 +0100` |
      | a time in the last 24 hours | `14:30`, `14:30Z` |
      | a time today or yesterday | `yesterday 14:30` |
      | how long ago | `10m`, `-10m`, `2 days ago`, `1w` |
      | seconds since 1970 | `@1797517800` |

      A time without an offset is in this machine's time zone. These are refused: a day that does
      not exist, a local time that a clock change skips or repeats, and the abbreviation of another
      zone, such as CST. So is a bare number.
      Durations are written as in [the configuration](configuration.md).

      ## Output

      Results go to standard output; prompts, progress, warnings and errors to standard error.
      With `--json`, results are JSON objects, one per line, and so is an error:
      `{"error":{"code":"NOT_FOUND","message":"...","context":{...},"exitCode":1}}`. Each time
      has two fields: `modifiedMillis` in milliseconds since 1970, and `modified` in ISO 8601. Text
      listings show times in your time zone. Names are written unchanged to a pipe or a file; on a
      terminal, `?` replaces control characters and invisible characters. In tables, and in the
      fields of `fs stat`, `fs watch` and `journal history`, `?` always replaces control characters,
      which would break the line; `--json` has the exact names. If the reader closes the pipe
      (`| head`), the command exits silently with code 0.
      """;

  private static final String SEVERAL =
      """

      A command with several paths continues after one of them fails. It exits with the code of the
      first failure, and its changes to the other paths are kept. For example, if `fs rm a b c`
      exits with 1, one of the three did not exist.
      """;

  private CliReference() {}

  static String text() {
    CommandLine root = CommandLines.create(CliEnvironment.ofProcess(), new StorageTools());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    page.append("\n## Exit codes\n\n| code | meaning | errors |\n|---|---|---|\n");
    for (ExitCodes exit : ExitCodes.values()) {
      page.append("| ").append(exit.code()).append(" | ").append(exit.meaning()).append(" | ");
      page.append(errorsOf(exit)).append(" |\n");
    }
    page.append(SEVERAL);
    page.append("\n## Options of all commands\n\n");
    options(page, root.getCommandSpec().options());
    groups(page, root);
    return page.toString();
  }

  private static String errorsOf(ExitCodes exit) {
    return Arrays.stream(ErrorCode.values())
        .filter(code -> ExitCodes.of(code) == exit)
        .map(ErrorCode::name)
        .collect(Collectors.joining(", "));
  }

  private static void groups(StringBuilder page, CommandLine root) {
    for (CommandLine command : new LinkedHashSet<>(root.getSubcommands().values())) {
      page.append("\n## cadastre ").append(command.getCommandName()).append("\n\n");
      if (command.getSubcommands().isEmpty()) {
        details(page, command);
      } else {
        if (command.getCommand() instanceof CommandGroup) {
          description(page, command.getCommandSpec());
        } else {
          details(page, command);
        }
        commands(page, command);
      }
    }
  }

  private static void commands(StringBuilder page, CommandLine group) {
    for (CommandLine command : new LinkedHashSet<>(group.getSubcommands().values())) {
      if (command.getCommandSpec().usageMessage().hidden()) {
        continue;
      }
      if (command.getSubcommands().isEmpty()) {
        page.append("\n### ").append(command.getCommandSpec().qualifiedName()).append("\n\n");
        details(page, command);
      } else {
        commands(page, command);
      }
    }
  }

  private static void details(StringBuilder page, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    page.append("    ").append(synopsis(command)).append("\n\n");
    description(page, spec);
    if (spec.aliases().length > 0) {
      page.append("\nAlso: `").append(String.join("`, `", spec.aliases())).append("`.\n");
    }
    List<ArgSpec> rows = new ArrayList<>(spec.positionalParameters());
    CommandLines.ownOptions(command).stream().filter(row -> !row.hidden()).forEach(rows::add);
    if (!rows.isEmpty()) {
      page.append('\n');
      options(page, rows);
    }
  }

  private static String synopsis(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    StringBuilder text = new StringBuilder(spec.qualifiedName());
    if (!CommandLines.ownOptions(command).isEmpty()) {
      text.append(" [OPTIONS]");
    }
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      String label =
          parameter.paramLabel()
              + (parameter.arity().max() > 1 && !parameter.hideParamSyntax() ? "..." : "");
      text.append(' ').append(parameter.required() ? label : "[" + label + "]");
    }
    return text.toString();
  }

  private static void description(StringBuilder page, CommandSpec spec) {
    for (String line : spec.usageMessage().description()) {
      page.append(plain(line)).append('\n');
    }
  }

  private static void options(StringBuilder page, List<? extends ArgSpec> rows) {
    page.append("| | |\n|---|---|\n");
    for (ArgSpec row : rows) {
      page.append("| `").append(label(row)).append("` | ");
      page.append(plain(String.join(" ", row.description())));
      page.append(row.required() && row.isOption() && row.group() == null ? " Required." : "");
      page.append(" |\n");
    }
  }

  private static String label(ArgSpec row) {
    if (!(row instanceof OptionSpec option)) {
      return row.paramLabel();
    }
    String names = String.join("`, `", option.names());
    if (option.arity().max() == 0) {
      return names;
    }
    return names + (names.equals("-D") ? "" : " ") + option.paramLabel();
  }

  /** Picocli's texts are formats: a doubled dollar is one. */
  private static String plain(String text) {
    return text.replace("$$", "$").strip().replace("|", "\\|");
  }
}
