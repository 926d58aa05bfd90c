package io.cadastre.core.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProcessUserTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void aUserIdWithoutANameIsItsNumber(@TempDir Path own) throws IOException {
    String name = System.setProperty("user.name", "?");
    try {
      assertThat(ProcessUser.name()).isEqualTo(Files.getAttribute(own, "unix:uid").toString());
    } finally {
      System.setProperty("user.name", name);
    }
  }
}
