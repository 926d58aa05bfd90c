package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.shell.ShellWords;

/** Describes a failing check, for a sentence that has named the master. */
final class ProblemText {
  private ProblemText() {}

  /** What fails. {@code /health} needs no authentication, so a store's message is left out. */
  static String what(Finding problem) {
    String cause =
        problem.check() == FitnessCheck.STORE ? problem.cause().split(":", 2)[0] : problem.cause();
    return symptom(problem) + (cause.isEmpty() ? "" : " (" + cause + ")");
  }

  private static String symptom(Finding problem) {
    return switch (problem.check()) {
      case VOLUME -> "its storage volume completes no writes";
      case SLOW_VOLUME -> "its storage volume is slow";
      case DISK_SPACE -> "its storage volume is nearly full";
      case APPLIER -> "it applies no journal entries";
      case WORKERS -> "its worker threads run no calls";
      case COMMITS -> "its journal entries are not committed";
      case DESCRIPTORS -> "it cannot open a file";
      case AUDIT -> "it cannot write its audit log";
      case PORTS -> "no other voter reaches its " + problem.subject() + " port";
      case STORE -> "it cannot read the store of " + problem.subject();
      case SLOW_STORE -> "the store of " + problem.subject() + " responds slowly to it";
      case CLOCK -> "its clock differs from that of the majority";
    };
  }

  /** What to do. */
  static String remedy(Finding problem) {
    return switch (problem.check()) {
      case VOLUME, SLOW_VOLUME -> "Check the disk of its storage directory";
      case DISK_SPACE -> "Free disk space";
      case APPLIER, WORKERS ->
          "Check its disk and CPU; if they are fine, take a thread dump and restart it";
      case COMMITS -> "Check the disks of all voters, and the network between them";
      case DESCRIPTORS -> "Raise its limit of open files, and restart it";
      case AUDIT -> "Check the volume of its logs";
      case PORTS -> "Check the firewall";
      case STORE, SLOW_STORE ->
          "Run `cadastre fs check-mount " + ShellWords.quote(problem.subject()) + "`";
      case CLOCK -> "Correct the clock of its host";
    };
  }
}
