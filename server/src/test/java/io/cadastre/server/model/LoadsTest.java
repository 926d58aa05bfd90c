package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The losses during a store's failure that the model rejects. */
class LoadsTest {
  @Test
  void onlyAFileThatHasBecomeADirectoryMayGo() {
    Inode file = new Inode(false, "owner", "group", 0644);
    Inode directory = new Inode(true, "owner", "group", 0755);
    assertThat(new Inode[] {null, file, directory})
        .allMatch(after -> Loads.mustStay(directory, after));
    assertThat(new Inode[] {null, file}).allMatch(after -> Loads.mustStay(file, after));
    assertThat(Loads.mustStay(file, directory)).isFalse();
  }
}
