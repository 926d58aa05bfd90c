package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.testing.Setfacl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The users are numbers that have no name on any usual machine. */
class AclCommandsTest extends CommandsAgainstMaster {
  private static final String ACL = "user::rw-,user:70001:rwx,group::---,mask::rw-,other::---";

  private Path fileWithAcl(String name) throws IOException {
    Path file = Files.createFile(Files.createDirectory(store.resolve(name)).resolve("file"));
    Setfacl.set(file, ACL);
    return file;
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void lsStatAndGetfaclShowTheAcl() throws IOException {
    Path file = fileWithAcl("shown");
    Files.createSymbolicLink(file.resolveSibling("link"), file);

    assertThat(fs("ls", "/w/shown").out()).startsWith("-rw-rw----+  - ");
    assertThat(fs("stat", "/w/shown/file").out()).contains(ACL);
    assertThat(fs("getfacl", "-R", "/w/shown").out())
        .startsWith("# file: /w/shown\n# owner: ")
        .contains("\n\n# file: /w/shown/file\n")
        .endsWith(
            """
            user::rw-
            user:70001:rwx\t#effective:rw-
            group::---
            mask::rw-
            other::---

            """);
    String json = "\"acl\":[\"" + ACL.replace(",", "\",\"") + "\"]";
    assertThat(fs("getfacl", "--json", "/w/shown/file").out()).contains(json);
    assertThat(fs("ls", "--json", "/w/shown").out()).containsOnlyOnce("\"acl\"").contains(json);
  }

  @Test
  void diffReportsAChangedAcl() throws IOException {
    Path file = fileWithAcl("changed");
    fs("ls", "/w/changed");
    Setfacl.set(file, ACL.replace("70001", "70002"));
    assertThat(tryFs("diff", "/w/changed").out()).contains("ACL", "user:70001", "user:70002");
  }

  @Test
  void aReplacedFileKeepsItsAcl() throws IOException {
    Path file = fileWithAcl("kept");
    fs("put", "-f", Files.writeString(directory.resolve("new"), "new").toString(), "/w/kept/file");
    assertThat(file).hasContent("new");
    assertThat(fs("stat", "/w/kept/file").out()).contains(ACL);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put -f SOURCE /w/PLACE",
        "get -f /w/source FILE",
        "inventory /w/source --csv --file FILE"
      })
  void aReplacedFileDoesNotGainTheDefaultAclOfItsDirectory(String command) throws IOException {
    String name = command.substring(0, command.indexOf(' '));
    Path file = Files.createFile(Files.createDirectory(store.resolve(name)).resolve("file"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    Setfacl.set(
        file.getParent(),
        "default:user::rwx,default:user:70001:rwx,default:group::---,default:mask::rwx,"
            + "default:other::---");
    Path source = Files.writeString(store.resolve("source"), "new");
    fs("load-metadata", "-F", "/w");
    Map<String, String> values =
        Map.of(
            "SOURCE",
            source.toString(),
            "FILE",
            file.toString(),
            "/w/PLACE",
            "/w/" + name + "/file");

    fs(
        Stream.of(command.split(" "))
            .map(word -> values.getOrDefault(word, word))
            .toArray(String[]::new));

    assertThat(file).isNotEmptyFile();
    assertThat(mode(file)).isEqualTo("rw-r-----");
    fs("load-metadata", "-F", "/w/" + name);
    assertThat(fs("getfacl", "/w/" + name + "/file").out()).doesNotContain("70001");
  }

  @Test
  void aCopyKeepsTheInheritedMode() throws IOException {
    Path shared = Files.createDirectory(store.resolve("shared"));
    Setfacl.set(
        shared,
        "default:user::rwx,default:user:70001:rwx,default:group::---,default:mask::rwx,"
            + "default:other::---");
    String source = Files.writeString(directory.resolve("source"), "a").toString();
    for (int round = 0; round < 2; round++) {
      fs("put", "-f", source, "/w/shared/file");
      assertThat(mode(shared.resolve("file"))).isEqualTo("rw-rw----");
      assertThat(fs("getfacl", "/w/shared/file").out()).contains("user:70001:rwx", "mask::rw-");
    }
  }
}
