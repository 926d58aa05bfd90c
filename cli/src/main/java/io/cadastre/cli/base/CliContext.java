package io.cadastre.cli.base;

/**
 * What the root command hands to the others: options, surroundings, offline tools.
 *
 * @param json whether results and errors are written as JSON
 */
public record CliContext(
    GlobalOptions options, CliEnvironment environment, JournalTools journalTools, boolean json) {

  /** Implemented by the root command. */
  public interface Holder {
    CliContext context();
  }

  public Output output() {
    return environment.output();
  }
}
