package io.cadastre.core.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** NFSv4 ACLs. UnprivilegedReplacementTest checks POSIX ACLs against the kernel. */
class AclRewriterTest {
  private static final int ALLOW = 0;
  private static final int DENY = 1;
  private static final int GROUP_FLAG = 0x40;
  private static final int READ = 1;
  private static final int WRITE = 2;

  private record Ace(int type, int flags, int rights, String who) {}

  private static byte[] acl(Ace... entries) {
    ByteBuffer out = ByteBuffer.allocate(1_000).putInt(entries.length);
    for (Ace entry : entries) {
      out.putInt(entry.type).putInt(entry.flags).putInt(entry.rights).putInt(entry.who.length());
      out.put(entry.who.getBytes(UTF_8));
      out.position((out.position() + 3) / 4 * 4);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  @Test
  void oldGroupKeepsItsRightsAndItsLimits() {
    Ace owner = new Ace(ALLOW, 0, READ | WRITE, "OWNER@");
    Ace everyone = new Ace(ALLOW, 0, READ | WRITE, "EVERYONE@");
    byte[] old =
        acl(
            owner,
            new Ace(ALLOW, 0, READ, "GROUP@"),
            new Ace(DENY, GROUP_FLAG, WRITE, "GROUP@"),
            everyone);

    assertThat(AclRewriter.nfs4ForOtherGroup(old, -2))
        .isEqualTo(
            acl(
                owner,
                new Ace(ALLOW, GROUP_FLAG, READ, "4294967294"),
                new Ace(DENY, 0, WRITE, "EVERYONE@"),
                everyone));
  }
}
