package io.cadastre.cli.mount;

import picocli.CommandLine.Option;

/** Whether a mount may be written to; at most one of both. */
final class MountAccess {
  @Option(names = "--writable", description = "Allow changes to the store through this mount.")
  private boolean writable;

  @Option(names = "--read-only", description = "Refuse changes to the store through this mount.")
  private boolean readOnly;

  boolean writable() {
    return writable;
  }
}
