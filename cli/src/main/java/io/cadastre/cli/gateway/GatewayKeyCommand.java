package io.cadastre.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.json.Json;
import io.cadastre.core.token.GatewayKey;
import io.cadastre.core.token.GatewayKey.Level;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "key",
    description = {
      "Create an access key for S3 clients, and print its line for the key file.",
      "The key acts as --user, by default the current OS user. To revoke it, delete its line."
    })
public final class GatewayKeyCommand extends CliCommand {
  @Option(
      names = "--ro",
      paramLabel = "PREFIX",
      description = "Allow reads below s3://BUCKET/DIRECTORY/, or '*' for all. May be repeated.")
  private List<String> readable = new ArrayList<>();

  @Option(
      names = "--rw",
      paramLabel = "PREFIX",
      description = "Like --ro, and also allow writes and deletes.")
  private List<String> writable = new ArrayList<>();

  @Option(
      names = "--versions",
      paramLabel = "PREFIX",
      description =
          "Like --ro, and also allow listing and reading earlier versions, even of deleted private files.")
  private List<String> versioned = new ArrayList<>();

  @Option(
      names = "--purge",
      paramLabel = "PREFIX",
      description =
          "Like --rw and --versions, and also allow deleting versions of objects permanently.")
  private List<String> purgeable = new ArrayList<>();

  @Option(
      names = {"--groups", "--group"},
      split = ",",
      paramLabel = "NAME",
      description = "Groups of the user. Masters with an impersonation rule ignore them.")
  private List<String> groups = new ArrayList<>();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Append the line to this key file, and print the key. A new file gets mode 600.")
  private Path file;

  @Override
  protected ExitCodes run() {
    GatewayKey key = generate();
    if (file != null) {
      append(file, key);
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("accessKeyId", key.id())
                  .put("secretAccessKey", key.secret())
                  .put("line", key.toLine()));
    } else if (file == null) {
      output().line(key.toLine());
    } else {
      output().line("AWS_ACCESS_KEY_ID=" + key.id());
      output().line("AWS_SECRET_ACCESS_KEY=" + key.secret());
    }
    return ExitCodes.OK;
  }

  private GatewayKey generate() {
    if (readable.isEmpty() && writable.isEmpty() && versioned.isEmpty() && purgeable.isEmpty()) {
      throw CliFailure.usage(
          "A key needs a prefix. Pass --ro or --rw, such as --ro s3://lake/tables/.");
    }
    try {
      List<GatewayKey.Grant> grants = new ArrayList<>();
      readable.forEach(prefix -> grants.add(GatewayKey.Grant.parse(Level.RO, prefix.strip())));
      writable.forEach(prefix -> grants.add(GatewayKey.Grant.parse(Level.RW, prefix.strip())));
      versioned.forEach(
          prefix -> grants.add(GatewayKey.Grant.parse(Level.VERSIONS, prefix.strip())));
      purgeable.forEach(prefix -> grants.add(GatewayKey.Grant.parse(Level.PURGE, prefix.strip())));
      String user =
          Objects.requireNonNullElse(context().options().user(), context().environment().user());
      return GatewayKey.generate(user.strip(), groups.stream().map(String::strip).toList(), grants);
    } catch (IllegalArgumentException e) {
      throw CliFailure.usage("Cannot create the key: " + e.getMessage());
    }
  }

  /** Adds a line to a key file, or creates the file for its owner only. */
  public static void append(Path file, GatewayKey key) {
    try {
      if (!Files.exists(file)) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      String present = Files.readString(file, ISO_8859_1);
      if (present.indexOf('\0') >= 0) {
        throw new IOException(file + " is not UTF-8 (perhaps UTF-16); save it as UTF-8");
      }
      String separator = present.isEmpty() || present.endsWith("\n") ? "" : "\n";
      appendWhole(file, separator + key.toLine() + "\n");
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot add the key", e);
    }
  }

  /** A line that a full disk has cut would grant a shorter, and so a wider, prefix. */
  private static synchronized void appendWhole(Path file, String line) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND)) {
      channel.lock();
      long size = channel.size();
      try {
        Channels.newOutputStream(channel).write(line.getBytes(StandardCharsets.UTF_8));
        channel.force(false);
      } catch (IOException e) {
        channel.truncate(size);
        throw e;
      }
    }
  }
}
