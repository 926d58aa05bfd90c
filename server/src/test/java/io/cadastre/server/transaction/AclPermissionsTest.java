package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The entry belongs to alice and the group staff. */
class AclPermissionsTest {
  private static boolean allows(int mode, Acl acl, String user, String groups, int wanted) {
    return Permissions.allows(
        new Caller(user, List.of(groups.split(" ")), false, "test"),
        new InodeAccess("alice", "staff", mode, acl),
        wanted);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the mask is not the group's rights | 770 | user:carol:rwx,group::---  | bob   | staff     | 4 | false
          a named user                       | 770 | user:carol:rwx,group::---  | carol | none      | 7 | true
          the mask limits a named user       | 750 | user:carol:rwx,group::---  | carol | none      | 2 | false
          the mask limits the owning group   | 750 | group::rwx                 | bob   | staff     | 2 | false
          the mask does not limit others     | 707 | user:carol:rwx,group::---  | bob   | none      | 7 | true
          an empty mask, as in HDFS          | 707 | user:carol:rwx,group::---  | carol | none      | 4 | false
          the owner's bits come first        | 077 | user:alice:rwx,group::rwx  | alice | staff     | 4 | false
          a named user before the groups     | 777 | user:bob:---,group::rwx    | bob   | staff     | 4 | false
          any group entry may grant          | 770 | group::---,group:ops:rw-   | bob   | staff ops | 6 | true
          group entries do not add up        | 777 | group::r--,group:ops:-w-   | bob   | staff ops | 6 | false
          a named group before others        | 777 | group::rwx,group:ops:---   | bob   | ops       | 4 | false
          a user entry names no group        | 770 | user:ops:rwx,group::---    | bob   | ops       | 4 | false
          """)
  void decidesAsPosixAndHdfsDo(
      String rule,
      String mode,
      String acl,
      String user,
      String groups,
      int wanted,
      boolean allowed) {
    assertThat(allows(Integer.parseInt(mode, 8), Acl.parse(acl), user, groups, wanted))
        .as(rule)
        .isEqualTo(allowed);
  }

  @Test
  void theModeWithoutAnAclGrantsNobodyMore() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      int mode = random.nextInt(01000);
      Acl acl =
          Acl.parse(
              ("user:carol:" + AclEntry.symbols(random.nextInt(8)))
                  + (",group::" + AclEntry.symbols(random.nextInt(8)))
                  + (",group:ops:" + AclEntry.symbols(random.nextInt(8))));
      int wanted = 1 + random.nextInt(7);
      for (String user : List.of("alice", "bob", "carol")) {
        for (String groups : List.of("none", "staff", "ops", "staff ops")) {
          if (allows(acl.modeWithout(mode), Acl.NONE, user, groups, wanted)) {
            assertThat(allows(mode, acl, user, groups, wanted)).as("%o %s", mode, acl).isTrue();
          }
        }
      }
    }
    assertThat(Acl.parse("user:carol:rwx,group::r-x").modeWithout(0775)).isEqualTo(0755);
  }
}
