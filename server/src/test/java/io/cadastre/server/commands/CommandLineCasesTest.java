package io.cadastre.server.commands;

import com.google.gson.JsonParser;
import io.cadastre.core.config.HostPort;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.ClientCases;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The shared client cases, through the command line. */
public final class CommandLineCasesTest extends ClientCases {
  @Override
  protected int port(TestMaster running) {
    return HostPort.parse(running.address()).port();
  }

  @Override
  protected void mkdir(String address, String user, String path) throws IOException {
    Said said =
        new Shell(directory, address)
            .run("--masters", address, "--user", user, "fs", "mkdir", path);
    if (said.exit() != 0) {
      throw new IOException(said.err());
    }
  }

  @TestFactory
  Stream<DynamicTest> globs() {
    return patterns("cli", this::expand);
  }

  private List<String> expand(String pattern) {
    Said said = new Shell(directory, address()).run("fs", "stat", "--json", pattern);
    if (said.exit() != 0
        && (said.out() + said.err()).matches("(?s).*(NOT_FOUND|NOT_A_DIRECTORY).*")) {
      return List.of();
    }
    return said.succeeds()
        .out()
        .lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject().get("path").getAsString())
        .toList();
  }
}
