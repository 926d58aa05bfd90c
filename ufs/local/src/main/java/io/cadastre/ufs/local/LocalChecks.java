package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The checks of `fs check-mount` that only directories of a host have. They change nothing. */
record LocalChecks(Path root, boolean ignoresAcls) {
  private interface Check {
    Finding run() throws IOException;
  }

  /**
   * @param creator the owner of a directory that the master has just created, if it has
   */
  void run(CheckRun run, Optional<String> creator) {
    check(run, "file system", () -> fileSystem(run.request().writable()));
    check(run, "acl support", this::acls);
    check(run, "root_squash", () -> squash(run, creator));
  }

  private void check(CheckRun run, String name, Check check) {
    run.check(
        name,
        deadline -> {
          try {
            return check.run();
          } catch (IOException e) {
            throw StoreErrors.unknown("examine", root.toString(), e);
          }
        });
  }

  private String type() throws IOException {
    return Files.getFileStore(root).type();
  }

  private Finding fileSystem(boolean writable) throws IOException {
    if (writable && Files.getFileStore(root).isReadOnly()) {
      return Finding.failed(
          "This master's host has mounted " + type() + " read-only",
          "Remount it read-write, or make this mount read-only");
    }
    return Finding.ok(
        type()
            + (HostDisks.holds(root)
                ? " on this master's host, which other hosts do not see"
                : ""));
  }

  private Finding acls() throws IOException {
    if (ignoresAcls) {
      return Finding.warning(
          "The mount ignores ACLs, so it can grant more than the file system does",
          "Remove " + AclReader.IGNORE + " if the file system has ACLs");
    }
    if (Libc.unavailableReason().isPresent()) {
      return Finding.failed(
          "Cannot read ACLs: " + Libc.unavailableReason().get(),
          "See \"ACLs\" in docs/stores/local.md");
    }
    Path real = root.toRealPath();
    if (Libc.attribute(real, AclReader.NFS4).filter(value -> value.length > 0).isPresent()) {
      return Finding.ok("The file system has NFSv4 ACLs");
    }
    // An NFSv4 client may report "no POSIX ACL" although it supports none.
    if (!type().equals("nfs4") && Libc.attribute(real, AclReader.ACCESS).isPresent()) {
      return Finding.ok(
          "The file system has POSIX ACLs"
              + (HostDisks.holds(root) ? "" : "; other ACLs of a filer are not visible"));
    }
    return HostDisks.holds(root)
        ? Finding.ok("The file system has no ACLs, so only modes apply")
        : Finding.warning(
            "The server shows no ACLs. If it enforces some, Cadastre grants more than the server does",
            "Mount it with NFSv4, or make sure that the modes alone protect the names");
  }

  private Finding squash(CheckRun run, Optional<String> creator) throws IOException {
    if (HostDisks.holds(root)) {
      return Finding.skipped("Not a network file system");
    }
    if (!ProcessRights.isRoot()) {
      return Finding.skipped("The master runs as " + ProcessRights.user() + ", not as root");
    }
    if (creator.isEmpty()) {
      return run.whyNoWrites()
          .orElse(
              Finding.skipped(
                  "The master could not create a directory, which root_squash can cause"));
    }
    return creator.get().equals("root")
        ? Finding.ok("The server treats the master as root")
        : Finding.warning(
            "The server treats the master as "
                + creator.get()
                + ", so it has only that user's access",
            "Export the directory to the masters' hosts with no_root_squash");
  }
}
