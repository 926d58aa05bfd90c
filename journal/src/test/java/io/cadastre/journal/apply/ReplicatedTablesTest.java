package io.cadastre.journal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.journal.record.proto.ReadOnlySwitch;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedTablesTest {
  private static final String CLUSTER = "tables";
  private static final ReadOnlySwitch ON =
      ReadOnlySwitch.newBuilder().setOn(true).setUser("admin").build();

  @TempDir Path directory;
  private ApplyHarness harness;
  private long index;

  @BeforeEach
  void open() {
    harness = new ApplyHarness(directory);
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private void init(int formatLevel) throws Exception {
    apply(RandomJournal.initOperation(CLUSTER, formatLevel).getRecords(0));
  }

  private void apply(JournalRecord... records) throws Exception {
    JournalEntry entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .addOperations(PlannedOperation.newBuilder().addAllRecords(List.of(records)))
            .build();
    harness.applyTogether(List.of(new LogEntry(1, ++index, entry)));
  }

  private static JournalRecord token(String id) {
    return TokenRows.put(PutToken.newBuilder().setId(id).build());
  }

  private static List<String> ids(TokenTable tokens) {
    return tokens.all().stream().map(KnownToken::id).toList();
  }

  private void beginLife(BeginLife.Builder life) throws Exception {
    life.setFromClusterId(CLUSTER).setFromEpoch(harness.engine.epoch()).setIndexBase(1_000);
    apply(JournalRecord.newBuilder().setBeginLife(life).build());
  }

  @Test
  void aViewKeepsTheImagesOfItsStateIndex() throws Exception {
    init(FormatVersion.LEVEL);
    apply(token("a"), token("b"));
    try (AppliedView earlier = harness.engine.view()) {
      apply(TokenRows.remove("a"), ReadOnlyRow.set(ON));
      assertThat(ids(earlier.image(TokenRows.TABLE))).containsExactly("a", "b");
      assertThat(earlier.image(ReadOnlyRow.TABLE).getOn()).isFalse();
    }
    assertThat(ids(harness.engine.image(TokenRows.TABLE))).containsExactly("b");
    assertThat(harness.engine.image(ReadOnlyRow.TABLE)).isEqualTo(ON);
  }

  @Test
  void onlyTheImageOfAChangedTableIsReloaded() throws Exception {
    init(FormatVersion.LEVEL);
    apply(token("a"));
    TokenTable tokens = harness.engine.image(TokenRows.TABLE);
    apply(ReadOnlyRow.set(ON));
    assertThat(harness.engine.image(TokenRows.TABLE)).isSameAs(tokens);
  }

  @Test
  void aRestartLoadsTheImages() throws Exception {
    init(FormatVersion.LEVEL);
    apply(token("a"), ReadOnlyRow.set(ON));
    close();
    open();
    assertThat(ids(harness.engine.image(TokenRows.TABLE))).containsExactly("a");
    assertThat(harness.engine.image(ReadOnlyRow.TABLE)).isEqualTo(ON);
  }

  @Test
  void aCopyKeepsTheTokensButNotTheSwitch() throws Exception {
    init(FormatVersion.LEVEL);
    apply(token("a"), ReadOnlyRow.set(ON));
    beginLife(BeginLife.newBuilder().setClusterId("copy"));
    assertThat(ids(harness.engine.image(TokenRows.TABLE))).containsExactly("a");
    assertThat(harness.engine.image(ReadOnlyRow.TABLE).getOn()).isFalse();
    assertThat(harness.store.get(Family.STATE, StateKeys.READ_ONLY)).isNull();
  }

  @Test
  void aRecoveryKeepsTheSwitch() throws Exception {
    init(FormatVersion.LEVEL);
    apply(ReadOnlyRow.set(ON));
    beginLife(BeginLife.newBuilder().setClusterId(CLUSTER).setGroupId("recovered"));
    assertThat(harness.engine.image(ReadOnlyRow.TABLE)).isEqualTo(ON);
  }

  @Test
  void aRecordBelowTheLevelOfItsTableHaltsTheReplica() throws Exception {
    init(OldLevels.READ_ONLY_SWITCH - 1);
    assertThatThrownBy(() -> apply(ReadOnlyRow.set(ON)))
        .hasRootCauseMessage("ReadOnlySwitch is too new (state index 2)");
  }

  @Test
  void everyKindOfRecordHasCodeThatAppliesIt() {
    for (FieldDescriptor kind : JournalRecord.getDescriptor().getFields()) {
      JournalRecord.Builder record = JournalRecord.newBuilder();
      record.setField(kind, record.newBuilderForField(kind).build());
      PlannedOperation operation = PlannedOperation.newBuilder().addRecords(record).build();
      StoreBatch batch = new StoreBatch(harness.store);
      ClusterState state = ClusterState.load(harness.store);
      RecordApplier applier =
          new RecordApplier(
              batch,
              state,
              new AnswerWindows(harness.store),
              new ReplicatedTables(batch, state),
              Tables.mounts(harness.store));
      // Most empty records are refused, but by their own code.
      assertThat(String.valueOf(catchThrowable(() -> applier.apply(operation, false))))
          .doesNotContain(ReplicatedTables.class.getSimpleName());
    }
  }
}
