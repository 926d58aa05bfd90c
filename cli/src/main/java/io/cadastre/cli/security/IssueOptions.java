package io.cadastre.cli.security;

import io.cadastre.cli.base.Output;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where certificates are made, and for how long. */
final class IssueOptions {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description =
          "Directory of the cluster's CA. Keep it secret: its key can issue a certificate"
              + " for any user.")
  private Path directory;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "365d",
      description = "How long new certificates are valid (default 365d).")
  private String ttl;

  Path directory() {
    return directory.toAbsolutePath().normalize();
  }

  Duration ttl() {
    Duration time = DurationType.read(ttl, "--ttl");
    if (time.isZero()) {
      throw MetadataException.invalid("--ttl", "must be greater than 0");
    }
    return time;
  }

  /** Names as they were typed, without blanks around them. */
  static List<String> names(List<String> typed) {
    return typed.stream().map(String::strip).filter(name -> !name.isEmpty()).toList();
  }

  /** Prints how a user's programs and browser use the user's folder. */
  static void printUser(Output output, String name, TlsFiles files) {
    Path folder = files.authorities().getParent();
    output.line(
        "User "
            + name
            + " must keep "
            + folder
            + "/ private, and set these keys in the file $CADASTRE_CONF");
    printSettings(output, files, folder);
    output.line(
        "For the web page, import "
            + folder.resolve(CertificateDirectory.BROWSER_FILE)
            + " into the browser; its password is in "
            + CertificateDirectory.BROWSER_PASSWORD_FILE);
  }

  /** Prints the settings that name these files once they are in the given directory. */
  static void printSettings(Output output, TlsFiles files, Path where) {
    printSetting(output, ConfigKeys.TLS_CA, where, files.authorities());
    printSetting(output, ConfigKeys.TLS_CERTIFICATE, where, files.certificate().orElseThrow());
    printSetting(output, ConfigKeys.TLS_KEY, where, files.key().orElseThrow());
  }

  private static void printSetting(Output output, ConfigKey<?> key, Path where, Path file) {
    output.line("    " + key + " = " + where.resolve(file.getFileName()));
  }
}
