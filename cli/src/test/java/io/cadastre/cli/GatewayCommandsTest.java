package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.token.GatewayKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatewayCommandsTest {
  @TempDir Path home;

  @Test
  void keysAreAppendedToAPrivateFile() throws IOException {
    Path file = home.resolve("keys");
    CliRunner cli = new CliRunner(home);
    cli.run("gateway", "key", "--file", file.toString(), "--rw", "*");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    Files.writeString(file, Files.readString(file).strip());
    CliRunner.Result second =
        cli.run(
            "gateway",
            "key",
            "--file",
            file.toString(),
            "--user",
            "trino",
            "--groups",
            "a, b",
            "--ro",
            "lake/my tables");
    List<String> lines = Files.readAllLines(file);
    assertThat(lines.get(0)).endsWith(" user=tester rw=*");
    assertThat(lines.get(1)).endsWith(" user=trino groups=a,b ro=\"s3://lake/my tables/\"");
    GatewayKey key = GatewayKey.parse(lines.get(1)).orElseThrow();
    assertThat(second.lines())
        .containsExactly("AWS_ACCESS_KEY_ID=" + key.id(), "AWS_SECRET_ACCESS_KEY=" + key.secret());
  }

  @Test
  void wrongInputNamesTheRemedy() {
    CliRunner cli = new CliRunner(home);
    assertThat(cli.run("gateway", "key").err()).contains("Pass --ro or --rw");
    assertThat(cli.run("gateway", "key", "--ro", "/lake").err()).contains("s3://BUCKET/DIRECTORY/");
    assertThat(cli.run("local", "start", "-Dcadastre.gateway.port=1").err())
        .contains("needs --gateway");
    assertThat(cli.run("local", "start", "--gateway", "-Dcadastre.gateway.prot=1").err())
        .contains("did you mean cadastre.gateway.port");
  }
}
