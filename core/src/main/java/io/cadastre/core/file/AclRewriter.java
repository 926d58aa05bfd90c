package io.cadastre.core.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Adapts an ACL to a file that has another owner or group, so that the old ones keep their rights
 * and the new group gains none. Works on the values of Linux's extended attributes. Stateless.
 */
final class AclRewriter {
  // The tags of Linux's posix_acl.h.
  private static final int OWNER = 0x01;
  private static final int NAMED_USER = 0x02;
  private static final int OWNING_GROUP = 0x04;
  private static final int NAMED_GROUP = 0x08;
  private static final int MASK = 0x10;
  private static final int OTHER = 0x20;

  private static final int POSIX_VERSION = 2;
  private static final int POSIX_ENTRY_BYTES = 8;

  // RFC 7530, section 6.2.1.
  private static final int ACE4_ACCESS_DENIED = 1;
  private static final int ACE4_IDENTIFIER_GROUP = 0x40;
  private static final byte[] NFS4_OWNING_GROUP = "GROUP@".getBytes(UTF_8);
  private static final byte[] NFS4_EVERYONE = "EVERYONE@".getBytes(UTF_8);

  private record Entry(int tag, int rights, int id) {}

  private AclRewriter() {}

  /** The old owner becomes a named user. */
  static byte[] posixForOtherOwner(byte[] acl, int oldUid) {
    List<Entry> entries = decode(acl);
    name(entries, OWNER, NAMED_USER, oldUid);
    return encode(entries);
  }

  /** The old group becomes a named group. The new one gets what all of its members had. */
  static byte[] posixForOtherGroup(byte[] acl, int oldGid) {
    List<Entry> entries = decode(acl);
    name(entries, OWNING_GROUP, NAMED_GROUP, oldGid);
    limit(entries, OWNING_GROUP, commonRights(entries, NAMED_GROUP) & commonRights(entries, OTHER));
    if (commonRights(entries, MASK) == 0) {
      // Linux then ignores named entries, so the old group would get the rights of the others.
      limit(entries, OTHER, 0);
    }
    return encode(entries);
  }

  private static void name(List<Entry> entries, int unnamed, int named, int id) {
    if (entries.stream().noneMatch(entry -> entry.tag == named && entry.id == id)) {
      entries.add(new Entry(named, commonRights(entries, unnamed), id));
    }
  }

  private static int commonRights(List<Entry> entries, int tag) {
    return entries.stream()
        .filter(entry -> entry.tag == tag)
        .mapToInt(Entry::rights)
        .reduce(7, (one, other) -> one & other);
  }

  private static void limit(List<Entry> entries, int tag, int rights) {
    entries.replaceAll(
        entry -> entry.tag == tag ? new Entry(tag, entry.rights & rights, entry.id) : entry);
  }

  private static List<Entry> decode(byte[] acl) {
    ByteBuffer in = ByteBuffer.wrap(acl).order(ByteOrder.LITTLE_ENDIAN).position(Integer.BYTES);
    List<Entry> entries = new ArrayList<>();
    while (in.remaining() >= POSIX_ENTRY_BYTES) {
      entries.add(new Entry(in.getShort(), in.getShort(), in.getInt()));
    }
    // Named entries need a mask, which an NFSv3 server may leave out of a minimal ACL.
    if (entries.stream().noneMatch(entry -> entry.tag == MASK)) {
      entries.add(new Entry(MASK, commonRights(entries, OWNING_GROUP), -1));
    }
    return entries;
  }

  private static byte[] encode(List<Entry> entries) {
    entries.sort(
        Comparator.comparingInt(Entry::tag).thenComparing(Entry::id, Integer::compareUnsigned));
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + entries.size() * POSIX_ENTRY_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(POSIX_VERSION);
    for (Entry entry : entries) {
      out.putShort((short) entry.tag).putShort((short) entry.rights).putInt(entry.id);
    }
    return out.array();
  }

  /**
   * What {@code GROUP@} was allowed goes to the old group by its id. What it was denied is denied
   * to everyone, because Linux's server does not enforce a named denial in a file without group
   * rights.
   */
  static byte[] nfs4ForOtherGroup(byte[] acl, int oldGid) {
    ByteBuffer in = ByteBuffer.wrap(acl);
    // A new name is at most 4 bytes longer than GROUP@, and an entry has at least 16.
    ByteBuffer out = ByteBuffer.allocate(2 * acl.length).putInt(in.getInt());
    while (in.hasRemaining()) {
      int type = in.getInt();
      int flags = in.getInt();
      int rights = in.getInt();
      byte[] who = new byte[in.getInt()];
      in.get(who).position(in.position() + padding(who));
      if (Arrays.equals(who, NFS4_OWNING_GROUP) && type == ACE4_ACCESS_DENIED) {
        who = NFS4_EVERYONE;
        flags &= ~ACE4_IDENTIFIER_GROUP;
      } else if (Arrays.equals(who, NFS4_OWNING_GROUP)) {
        who = Integer.toUnsignedString(oldGid).getBytes(UTF_8);
        flags |= ACE4_IDENTIFIER_GROUP;
      }
      out.putInt(type).putInt(flags).putInt(rights).putInt(who.length);
      out.put(who).put(new byte[padding(who)]);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /** XDR aligns strings to 4 bytes. */
  private static int padding(byte[] text) {
    return -text.length & 3;
  }
}
