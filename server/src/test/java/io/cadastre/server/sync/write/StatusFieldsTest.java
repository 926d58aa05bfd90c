package io.cadastre.server.sync.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.mount.StatusField;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SpanDigests;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStatus.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each test runs for every field of {@link UfsStatus}, so it fails for a new one that is omitted.
 */
class StatusFieldsTest {
  private static final StoreRows.Holds EVERYTHING = new StoreRows.Holds(true, true);
  private static final UfsStatus FILE = new UfsStatus("n", Kind.FILE, 1, 2, "o", "g", 3, "f", "");
  private static final InodeBody BODY = StoreRows.created(InodeBody.newBuilder(), FILE);
  private static final byte[] ROW = InodeRow.encode(FILE.mtimeMillis(), 0, BODY);

  private static final Map<Class<?>, Object> OTHER_VALUES =
      Map.of(
          String.class,
          "x",
          long.class,
          9L,
          int.class,
          9,
          Kind.class,
          Kind.SYMLINK,
          Acl.class,
          Acl.unreadable("x"));

  /** A name selects the row. A content id changes only together with the fingerprint. */
  private static final Set<String> NOT_COMPARED = Set.of("name", "contentId");

  static Stream<String> fields() {
    return Stream.of(UfsStatus.class.getRecordComponents()).map(RecordComponent::getName);
  }

  static Stream<String> comparedFields() {
    return fields().filter(field -> !NOT_COMPARED.contains(field));
  }

  private static UfsStatus withOther(String field) throws ReflectiveOperationException {
    RecordComponent[] components = UfsStatus.class.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] =
          components[i].getName().equals(field)
              ? OTHER_VALUES.get(types[i])
              : components[i].getAccessor().invoke(FILE);
    }
    return UfsStatus.class.getConstructor(types).newInstance(values);
  }

  @ParameterizedTest
  @MethodSource("comparedFields")
  void aSyncNoticesAChangeAndADryRunShowsIt(String field) throws Exception {
    UfsStatus changed = withOther(field);

    assertThat(StoreRows.isSame(FILE, ROW, BODY, EVERYTHING)).isTrue();
    assertThat(StoreRows.isSame(changed, ROW, BODY, EVERYTHING)).isFalse();
    assertThat(StatusField.differences(changed, ROW, EVERYTHING))
        .hasSize(field.equals("kind") ? 0 : 1)
        .noneMatch(difference -> difference.inNamespace().equals(difference.inStore()));
  }

  @ParameterizedTest
  @MethodSource("comparedFields")
  void anUpdateTakesTheChangeUnlessItNeedsAnotherInode(String field) throws Exception {
    UfsStatus changed = withOther(field);

    byte[] updated = StoreRows.merge(ROW, BODY, changed, EVERYTHING).into(ROW);

    assertThat(StoreRows.isSame(changed, updated, InodeRow.body(updated), EVERYTHING))
        .isEqualTo(!field.equals("kind"));
  }

  @ParameterizedTest
  @MethodSource("fields")
  void aDigestDependsOnIt(String field) throws Exception {
    assertThat(SpanDigests.of(1, 2, "", null, "", List.of(withOther(field))))
        .isNotEqualTo(SpanDigests.of(1, 2, "", null, "", List.of(FILE)));
  }

  @ParameterizedTest
  @MethodSource("fields")
  void aSpillFileKeepsIt(String field) throws IOException, ReflectiveOperationException {
    SyncTarget mount = new SyncTarget(null, null, NamespacePath.of("/m"));
    Pending replace = new Pending(mount, 3, new SyncDecision.Replace(withOther(field), 9, true), 4);
    DeleteCodec codec = new DeleteCodec(mount);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    codec.write(new DataOutputStream(bytes), replace);

    assertThat(codec.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))))
        .isEqualTo(replace);
  }
}
