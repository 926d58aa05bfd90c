package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.CopyProof.Head;
import io.cadastre.ufs.s3.CopyProof.Listed;
import io.cadastre.ufs.s3.CopyProof.Maker;
import io.cadastre.ufs.s3.CopyProof.Rename;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each row is the evidence about an object at the destination, and what a rename may then do. */
class CopyProofTest {
  private static final String ID = "1".repeat(RequestStamp.RENAME_ID_CHARS);
  private static final String OTHER_ID = "2".repeat(RequestStamp.RENAME_ID_CHARS);
  private static final ObjectStatus ORIGINAL = object("from", 5, "a");

  private static final Map<String, Rename> RENAMES =
      Map.of(
          "usual",
          Rename.withId(ID),
          "no-groups",
          new Rename(ID, false, true),
          "unstamped",
          new Rename(ID, true, true),
          "unknown",
          Rename.UNKNOWN);

  private static final Map<String, RequestStamp> STAMPS =
      Map.of(
          "ours", RequestStamp.ofCopy(ID, ORIGINAL, "to"),
          "outdated", RequestStamp.ofCopy(ID, object("from", 5, "old"), "to"),
          "rival", RequestStamp.ofCopy(OTHER_ID, ORIGINAL, "to"),
          "unrelated", RequestStamp.ofCopy(OTHER_ID, object("elsewhere", 5, "a"), "to"),
          "create", RequestStamp.next(),
          "none", new RequestStamp(""));

  private static final Map<String, ObjectStatus> OBJECTS =
      Map.of(
          "equal", object("to", 5, "a"),
          "new-etag", object("to", 5, "b"),
          "no-etags", object("to", 5, ""),
          "short", object("to", 4, "b"));

  private static ObjectStatus object(String key, long size, String etag) {
    return new ObjectStatus(key, size, etag, Instant.EPOCH, "");
  }

  private static ObjectStatus originalOf(String object) {
    return object.equals("no-etags") ? object("from", 5, "") : ORIGINAL;
  }

  private static String allowed(CopyProof proof) {
    String all =
        (proof.isMade() ? "adopt " : "")
            + (proof.replacesOriginal() ? "delete " : "")
            + (proof.allowsUndo() ? "undo" : "");
    return all.isEmpty() ? "nothing" : all.strip();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # rename,  stamp,     object,   also,        maker,          allowed
          usual,     ours,      equal,    -,           THIS_RENAME,    adopt delete undo
          usual,     ours,      new-etag, -,           THIS_RENAME,    adopt delete undo
          usual,     ours,      short,    -,           THIS_RENAME,    adopt
          usual,     ours,      equal,    no-original, THIS_RENAME,    nothing
          usual,     outdated,  new-etag, -,           THIS_RENAME,    nothing
          usual,     outdated,  equal,    -,           THIS_RENAME,    nothing
          # The undo of another rename could delete its copy.
          usual,     rival,     equal,    -,           OTHER,          nothing
          usual,     rival,     equal,    inherited,   OTHER,          nothing
          usual,     unrelated, equal,    -,           OTHER,          nothing
          usual,     unrelated, equal,    lossy,       PROBABLY_OTHER, nothing
          usual,     unrelated, equal,    inherited,   OTHER,          delete
          usual,     unrelated, new-etag, inherited,   OTHER,          nothing
          # No undo deletes the object of another program.
          usual,     none,      equal,    -,           OTHER,          delete
          usual,     create,    equal,    -,           OTHER,          delete
          usual,     none,      new-etag, -,           OTHER,          nothing
          usual,     none,      no-etags, -,           OTHER,          nothing
          # The store may have dropped the stamp.
          usual,     none,      equal,    lossy,       UNKNOWN,        delete
          usual,     none,      new-etag, lossy,       UNKNOWN,        nothing
          usual,     none,      short,    lossy,       OTHER,          nothing
          usual,     create,    new-etag, lossy,       PROBABLY_OTHER, nothing
          usual,     none,      new-etag, reported,    THIS_RENAME,    adopt delete undo
          usual,     create,    equal,    reported,    THIS_RENAME,    adopt delete undo
          usual,     none,      short,    reported,    THIS_RENAME,    adopt
          usual,     none,      no-etags, reported,    OTHER,          nothing
          # Another rename has overwritten our copy with equal contents.
          usual,     rival,     equal,    reported,    OTHER,          nothing
          usual,     unrelated, equal,    reported,    OTHER,          nothing
          usual,     unrelated, equal,    reported inherited, THIS_RENAME, adopt delete undo
          # The position is incomplete, or there is none.
          no-groups, rival,     new-etag, -,           OTHER,          delete
          no-groups, rival,     short,    -,           OTHER,          nothing
          no-groups, unrelated, equal,    -,           OTHER,          nothing
          unstamped, none,      equal,    -,           UNKNOWN,        adopt delete
          unstamped, none,      new-etag, -,           UNKNOWN,        nothing
          unstamped, none,      no-etags, -,           UNKNOWN,        nothing
          unstamped, none,      equal,    no-original, UNKNOWN,        nothing
          unknown,   rival,     new-etag, -,           UNKNOWN,        adopt delete
          unknown,   rival,     short,    -,           UNKNOWN,        nothing
          unknown,   unrelated, equal,    -,           UNKNOWN,        nothing
          unknown,   none,      equal,    -,           UNKNOWN,        delete
          """)
  void afterAHead(
      String rename, String stamp, String object, String also, Maker maker, String allowed) {
    ObjectStatus there = OBJECTS.get(object);
    Head head =
        new Head(
            there,
            STAMPS.get(stamp),
            also.equals("lossy"),
            also.contains("reported") ? there.etag() : null,
            also.contains("inherited") ? STAMPS.get(stamp) : null);
    ObjectStatus original = also.equals("no-original") ? null : originalOf(object);

    CopyProof proof = CopyProof.of(RENAMES.get(rename), original, head);

    assertThat(proof.maker()).isEqualTo(maker);
    assertThat(allowed(proof)).isEqualTo(allowed);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # object, in a group, copied without a stamp, allowed
          equal,    true,       false,                  delete
          equal,    false,      false,                  nothing
          new-etag, true,       false,                  nothing
          no-etags, true,       false,                  nothing
          new-etag, false,      true,                   delete
          short,    true,       true,                   nothing
          """)
  void afterAListing(String object, boolean inGroup, boolean unstamped, String allowed) {
    ObjectStatus original = originalOf(object);
    CopiedOriginals copied = unstamped ? CopiedOriginals.NONE.with(original) : CopiedOriginals.NONE;
    Listed listed = new Listed(OBJECTS.get(object), inGroup, copied);

    assertThat(allowed(CopyProof.of(Rename.withId(ID), original, listed))).isEqualTo(allowed);
  }
}
