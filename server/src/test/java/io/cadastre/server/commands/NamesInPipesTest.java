package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a program reads from a pipe are the names that are there. */
final class NamesInPipesTest extends CommandsAgainstMaster {
  private static final String ODD = "/odd/tab\there\nline\u001b[2J\u202e";

  @Test
  void aNameIsWrittenAsItIs() {
    fs("mkdir", "-p", ODD);

    assertThat(fs("find", "/odd").out()).isEqualTo(ODD + "\n");
    assertThat(fs("find", "-0", "/odd").out()).isEqualTo(ODD + "\0");
    assertThat(fs("find", "/odd", "-print0").out()).isEqualTo(ODD + "\0");
    assertThat(fs("ls", "/odd").out()).endsWith(" " + ODD + "\n");
    assertThat(fs("du", "/odd").out()).endsWith(" " + ODD + "\n");
    assertThat(fs("count", ODD).out()).endsWith(" " + ODD + "\n");
    tryFs("find", "/odd", "-0", "--json").refuses(2, "-0 and --json");
  }

  @Test
  void aFieldLosesOnlyWhatWouldBreakItsLine() {
    String marked = "/marked\u200f";
    fs("mkdir", "-p", marked + "/a\tb\nc");
    fs("feed", "create", marked);

    assertThat(fs("watch", marked, "--existing", "--once").out())
        .contains("\t" + marked + "/a?b?c\n");
    assertThat(fs("stat", marked).out()).contains(marked + "\n");
    assertThat(fs("feed", "list").out()).contains(marked + " ");
  }
}
