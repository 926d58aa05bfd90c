package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.badinput.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A command in a message works when it is pasted into a shell. */
final class PrintedCommandsTest extends CommandsAgainstMaster {
  private Said paste(Said said) {
    String text = said.out() + said.err();
    Matcher command = Pattern.compile("`(cadastre [^`]+)`").matcher(text);
    assertThat(command.find()).as(text).isTrue();
    return shell.run(PastedCommand.arguments(command.group(1))).succeeds();
  }

  @Test
  void forAnotherNormalizationForm() {
    fs("mkdir", "/[1] mu\u0308ll");

    assertThat(paste(tryFs("stat", "/[1] m\u00fcll")).out()).endsWith(" /[1] mu\u0308ll\n");
  }

  @Test
  void forAFileThatGrewInTheStore() throws IOException {
    cache("/w");
    fs("touch", "/w/a b");
    Files.writeString(store.resolve("a b"), "123");

    paste(fs("cat", "/w/a b"));

    assertThat(fs("cat", "/w/a b").err()).isEmpty();
  }
}
