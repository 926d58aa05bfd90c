package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.inode.Acl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ACLs of directories are written as nfs4_getfacl prints them, separated by spaces. */
@EnabledOnOs(OS.LINUX)
class Nfs4AclTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Only the mode, from a Linux server, and with the denials that other servers add.
          755 | A::OWNER@:rwaDx A::GROUP@:rx A::EVERYONE@:rx | ''
          705 | A::OWNER@:rwaDx A::GROUP@: D::GROUP@:rx A::EVERYONE@:rx | ''
          775 | D::OWNER@: A::OWNER@:rwax D:g:GROUP@: A:g:GROUP@:rwax D::EVERYONE@:wa A::EVERYONE@:rx | ''
          755 | U::EVERYONE@:rwax A::OWNER@:rwax A::EVERYONE@:rx | ''
          755 | '' | ''
          # POSIX ACLs from a Linux server.
          770 | A::OWNER@:rwaDx A::0:rwaDx A::GROUP@: A::EVERYONE@: | user:root:rwx,group::---
          755 | A::OWNER@:rwaDx D::70001:rx A::70001: A::GROUP@:rx A::EVERYONE@:rx | user:70001:---,group::r-x
          775 | A::OWNER@:rwaDx A::GROUP@:rwaDx A:g:70002: D:g:70002:rx A::EVERYONE@:rx | group::rwx,group:70002:---
          770 | A::OWNER@:rwaDx A::GROUP@:rx A::EVERYONE@: | group::r-x
          700 | A::OWNER@:rwaDx A:fdi:OWNER@:rwaDx A:fdi:70001:rx | default:user::rwx,default:user:70001:r-x,default:group::---,default:mask::r-x,default:other::---
          # Every other principal may be in the group that is denied first.
          770 | D:g:70002:wa A::70001:rwaDx A::GROUP@:rwaDx | user:70001:r-x,group::r-x,group:70002:---
          770 | D::GROUP@:D A::GROUP@:rwax | group::r-x
          770 | A::carol@example.com:rx | user:carol@example.com:r-x,group::---
          """)
  void nobodyGainsRights(String mode, String aces, String posix) throws IOException {
    assertThat(translate(mode, aces))
        .isEqualTo(new AclReader.Permissions(Integer.parseInt(mode, 8), Acl.parse(posix)));
  }

  /** The first mode is as RFC 7530 computes it: from OWNER@, GROUP@ and EVERYONE@ alone. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          700 | A::OWNER@:rwaDx A::70001:rwaDx | 770 | user:70001:rwx,group::---
          755 | A::OWNER@:rwaDx A:g:70002:wa A::EVERYONE@:rx | 775 | group::r-x,group:70002:rwx
          700 | A::OWNER@:rwaDx D::70001:wa A::70001:rwax | 750 | user:70001:r-x,group::---
          # Group bits that lack a right of GROUP@ are a mask already.
          740 | A::OWNER@:rwaDx A::70001:rwaDx A::GROUP@:rx | 740 | user:70001:rwx,group::r-x
          """)
  void theMaskAdmitsTheNamedEntries(String mode, String aces, String shown, String posix)
      throws IOException {
    assertThat(translate(mode, aces))
        .isEqualTo(new AclReader.Permissions(Integer.parseInt(shown, 8), Acl.parse(posix)));
  }

  @Test
  void aChmodDoesNotGiveTheMaskToTheOwningGroup() {
    assertThat(AttributeWriter.modeToSet(0774, 040700, 040770)).hasValue(0704);
    assertThat(AttributeWriter.modeToSet(0700, 040700, 040770)).hasValue(0700);
    assertThat(AttributeWriter.modeToSet(0770, 040700, 040770)).isEmpty();
    assertThat(AttributeWriter.modeToSet(0770, 040770, 040770)).hasValue(0770);
  }

  @ParameterizedTest
  @CsvSource({"'', false, false", "d, true, false", "f, true, true"})
  void aFileInheritsOnlyEntriesForFiles(String flags, boolean directory, boolean file)
      throws IOException {
    Nfs4Acl acl = Nfs4Acl.decode(encode("A:" + flags + ":70001:rx"), new PrincipalNames());
    assertThat(acl.isInheritedBy(true)).isEqualTo(directory);
    assertThat(acl.isInheritedBy(false)).isEqualTo(file);
  }

  @ParameterizedTest
  @CsvSource({
    "755, D::bob@example.com:rx A::EVERYONE@:rx, denies rights to bob@example.com",
    "777, A::OWNER@:rwaDx A::EVERYONE@:rx, grants less than the mode"
  })
  void anAclWithoutASafeTranslationIsRefused(String mode, String aces, String reason) {
    assertThatThrownBy(() -> translate(mode, aces))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aTruncatedAclIsRefused() {
    byte[] whole = encode("A::OWNER@:rwax D::EVERYONE@:rx");
    for (int length = 1; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> Nfs4Acl.decode(part, new PrincipalNames()))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static AclReader.Permissions translate(String mode, String aces) throws IOException {
    return Nfs4Acl.decode(encode(aces), new PrincipalNames())
        .toPosix(Integer.parseInt(mode, 8), true);
  }

  private static byte[] encode(String text) {
    String[] aces = text.isEmpty() ? new String[0] : text.split(" ", -1);
    ByteBuffer out = ByteBuffer.allocate(1024).putInt(aces.length);
    for (String ace : aces) {
      String[] fields = ace.split(":", -1);
      byte[] who = fields[2].getBytes(StandardCharsets.UTF_8);
      out.putInt("ADU".indexOf(fields[0]));
      out.putInt(bits(fields[1], "fdniSFg")).putInt(bits(fields[3], "rwanNxD"));
      out.putInt(who.length).put(Arrays.copyOf(who, (who.length + 3) & ~3));
    }
    byte[] bytes = new byte[out.position()];
    out.flip().get(bytes);
    return bytes;
  }

  private static int bits(String letters, String fromLowestBit) {
    return letters.chars().map(letter -> 1 << fromLowestBit.indexOf(letter)).sum();
  }
}
