package io.cadastre.cli.drill;

import io.cadastre.cli.base.ExitCodes;

/** How a drill has ended. */
enum Verdict {
  PASSED(ExitCodes.OK),
  NO_FAILOVER(ExitCodes.NO),
  /** The cluster was not healthy or fit enough for a fault. */
  REFUSED(ExitCodes.CONFLICT),
  /** No new leader served, a call or a mount failed, or a master did not return. */
  UNAVAILABLE(ExitCodes.UNAVAILABLE),
  LIMIT_EXCEEDED(ExitCodes.PARTIAL),
  GUARANTEE_BROKEN(ExitCodes.INTERNAL),
  INTERRUPTED(ExitCodes.INTERRUPTED);

  final ExitCodes exit;

  Verdict(ExitCodes exit) {
    this.exit = exit;
  }

  String text() {
    return name().replace('_', ' ');
  }
}
