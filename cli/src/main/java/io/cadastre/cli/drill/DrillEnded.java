package io.cadastre.cli.drill;

/**
 * The end of a drill, which is thrown if it comes before the last round. The message gives the
 * reason in whole sentences.
 */
final class DrillEnded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final Verdict verdict;

  DrillEnded(Verdict verdict, String reason) {
    super(reason, null, false, false);
    this.verdict = verdict;
  }
}
