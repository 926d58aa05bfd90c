package io.cadastre.cli;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CommandWords;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.FailureReport;
import io.cadastre.cli.base.HelpCommand;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.base.Subcommands;
import io.cadastre.cli.local.LocalStartCommand;
import io.cadastre.core.config.UnexpandedPaths;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Makes the parser: the tree of commands, how help looks, what happens on failure. */
final class CommandLines {
  private static final int HELP_COLUMNS = 100;

  /** What could not be parsed has set no option. */
  private static final Pattern JSON = Pattern.compile("(?:^| )(?:--json|-o[ =]?(?i:json))(?: |$)");

  private CommandLines() {}

  /** The parser of all commands. */
  static CommandLine create(CliEnvironment environment, JournalTools tools) {
    return create(environment, tools, List.of());
  }

  /**
   * The parser of some commands: to learn what each of them takes is most of the time of a short
   * one.
   *
   * @param branch classes of a group and of one that it holds; empty for all commands
   */
  private static CommandLine create(
      CliEnvironment environment, JournalTools tools, List<Class<?>> branch) {
    CadastreCommand root = new CadastreCommand(environment, tools);
    CommandLine line = new CommandLine(root);
    addCommands(line, CadastreCommand.class, branch);
    addHelpCommands(line);
    // `chmod -x` is a mode.
    find(line, "fs", "chmod").ifPresent(it -> it.setUnmatchedOptionsArePositionalParams(true));
    find(line, "local", "start")
        .ifPresent(it -> LocalStartCommand.defineMasters(it.getCommandSpec()));
    shapeHelp(line);
    line.registerConverter(NamespacePath.class, new NamespacePathConverter())
        .registerConverter(UUID.class, CommandLines::uuid)
        .registerConverter(Path.class, CommandLines::localPath)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setUsageHelpWidth(HELP_COLUMNS)
        .setExpandAtFiles(false)
        .setExecutionExceptionHandler((failure, command, parsed) ->
            FailureReport.print(
                    root.context(),
                    command.getCommandSpec().qualifiedName(),
                    command.getCommand(),
                    failure)
                .code())
        .setParameterExceptionHandler((failure, arguments) -> usage(root, failure, arguments));
    return line;
  }

  private static void addCommands(CommandLine line, Class<?> group, List<Class<?>> branch) {
    Subcommands held = group.getAnnotation(Subcommands.class);
    if (held == null) {
      return;
    }
    for (Class<?> command : branch.isEmpty() ? held.value() : new Class<?>[] {branch.get(0)}) {
      CommandLine added = new CommandLine(command);
      line.addSubcommand(added);
      addCommands(added, command, branch.isEmpty() ? branch : branch.subList(1, branch.size()));
    }
  }

  private static Optional<CommandLine> find(CommandLine line, String group, String command) {
    return Optional.ofNullable(line.getSubcommands().get(group))
        .map(found -> found.getSubcommands().get(command));
  }

  /** The classes that arguments such as `fs ls /` name; empty unless they begin with a command. */
  private static List<Class<?>> branch(String... arguments) {
    List<Class<?>> branch = new ArrayList<>();
    Subcommands held = CadastreCommand.class.getAnnotation(Subcommands.class);
    while (held != null) {
      String word = branch.size() < arguments.length ? arguments[branch.size()] : "";
      Optional<Class<?>> named =
          Arrays.stream(held.value()).filter(command -> isNamed(command, word)).findFirst();
      if (named.isEmpty()) {
        return List.of();
      }
      branch.add(named.get());
      held = named.get().getAnnotation(Subcommands.class);
    }
    // That one is about all the others.
    return branch.contains(CompletionCommand.class) ? List.of() : branch;
  }

  private static boolean isNamed(Class<?> command, String word) {
    Command names = command.getAnnotation(Command.class);
    return names.name().equals(word) || List.of(names.aliases()).contains(word);
  }

  /** Runs a command line; never throws, returns the exit code. */
  static int execute(CliEnvironment environment, JournalTools tools, String... arguments) {
    CommandLine line = create(environment, tools, branch(arguments));
    Output output = environment.output();
    StringWriter help = new StringWriter();
    line.setOut(new PrintWriter(help));
    int code = line.execute(arguments);
    if (!help.toString().isEmpty()) {
      return printHelp(output, help.toString());
    }
    return code;
  }

  private static int printHelp(Output output, String help) {
    try {
      output.text(help);
      output.flush();
      return ExitCodes.OK.code();
    } catch (RuntimeException e) {
      return e instanceof io.cadastre.cli.base.CliFailure failure
          ? failure.exit().code()
          : ExitCodes.OK.code();
    }
  }

  /** Shown once, in the list of the root command. */
  private static void addHelpCommands(CommandLine group) {
    if (group.getSubcommands().isEmpty()) {
      return;
    }
    group.getSubcommands().values().forEach(CommandLines::addHelpCommands);
    CommandLine help = new CommandLine(new HelpCommand());
    help.getCommandSpec().usageMessage().hidden(group.getParent() != null);
    group.addSubcommand(help);
  }

  /** Options that every command has are shown once, with the root command. */
  private static void shapeHelp(CommandLine line) {
    UsageMessageSpec usage = line.getCommandSpec().usageMessage();
    usage.abbreviateSynopsis(true);
    usage.optionListHeading("%nOptions:%n");
    usage.parameterListHeading("%nParameters:%n");
    usage.commandListHeading("%nCommands:%n");
    // A list of commands shows the header of each, its own help does not.
    usage.header(firstSentence(usage.description()));
    usage.sectionKeys(
        usage.sectionKeys().stream()
            .filter(key -> !key.equals(UsageMessageSpec.SECTION_KEY_HEADER))
            .toList());
    if (line.getParent() != null) {
      usage.footer("%nFor the options common to all commands, run: cadastre --help");
      usage
          .sectionMap()
          .put(
              UsageMessageSpec.SECTION_KEY_OPTION_LIST,
              help -> help.optionListExcludingGroups(ownOptions(help.commandSpec().commandLine())));
      if (ownOptions(line).isEmpty()) {
        usage.optionListHeading("");
      }
    }
    line.getSubcommands().values().forEach(CommandLines::shapeHelp);
  }

  private static String firstSentence(String[] description) {
    int end = description[0].indexOf(". ");
    return end < 0 ? description[0] : description[0].substring(0, end + 1);
  }

  private static UUID uuid(String text) {
    try {
      return UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException("'" + text + "' is not a valid UUID");
    }
  }

  /** A shell expands neither `--dir=~/x` nor `--dir "~/x"`. */
  private static Path localPath(String text) {
    Optional<String> refusal = UnexpandedPaths.refusal(text);
    if (refusal.isPresent()) {
      throw new TypeConversionException(refusal.get());
    }
    return Path.of(text);
  }

  /** Those that are not inherited from the root. */
  static List<OptionSpec> ownOptions(CommandLine line) {
    return line.getCommandSpec().options().stream().filter(option -> !option.inherited()).toList();
  }

  /**
   * What the user did wrong first: behind an option that does not exist, its value is taken for a
   * parameter, and the parser complains about that.
   */
  private static ParameterException first(ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    if (failure instanceof UnmatchedArgumentException) {
      return failure;
    }
    return Arrays.stream(arguments)
        .takeWhile(argument -> !argument.equals("--"))
        .filter(argument -> argument.startsWith("--"))
        .filter(argument -> !line.getCommandSpec().optionsMap().containsKey(name(argument)))
        .findFirst()
        .<ParameterException>map(unknown -> new UnmatchedArgumentException(line, List.of(unknown)))
        .orElse(failure);
  }

  private static String name(String option) {
    int equals = option.indexOf('=');
    return equals < 0 ? option : option.substring(0, equals);
  }

  private static String unknown(CommandLine line, String word) {
    if (word.startsWith("-")) {
      return CommandWords.unknownOption(line, word);
    }
    return line.getSubcommands().isEmpty()
        ? "unexpected extra parameter '" + word + "'"
        : CommandWords.unknown(line, word);
  }

  private static int usage(CadastreCommand root, ParameterException thrown, String[] arguments) {
    ParameterException failure = first(thrown, arguments);
    CommandLine line = failure.getCommandLine();
    String command = line.getCommandSpec().qualifiedName();
    CliContext context = root.context();
    String message =
        failure instanceof UnmatchedArgumentException unmatched
            ? unknown(line, unmatched.getUnmatched().get(0))
            : failure.getMessage();
    if (JSON.matcher(String.join(" ", arguments)).find()) {
      Json error =
          Json.object()
              .put("code", ExitCodes.USAGE.name())
              .put("message", message)
              .put("exitCode", ExitCodes.USAGE.code());
      context.output().note(Json.object().put("error", error).toString());
      return ExitCodes.USAGE.code();
    }
    context.output().note(command + ": " + message);
    context.output().note("Try: " + command + " --help");
    return ExitCodes.USAGE.code();
  }
}
