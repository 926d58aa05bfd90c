package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.MetadataException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueTypesTest {
  @ParameterizedTest
  @CsvSource({
    "500ms, 500",
    "10s, 10000",
    "5m, 300000",
    "24h, 86400000",
    "7d, 604800000",
    "2w, 1209600000",
    "10 s, 10000",
    "0, 0",
    "-1, -1",
    "never, -1",
    "10 seconds, 10000",
    "10sec, 10000",
    "10S, 10000",
    "10min, 600000",
    "1 day, 86400000",
    "1.5h, 5400000",
    "1.5s, 1500",
    "1m30s, 90000",
    "1 Hour 30 minutes, 5400000",
    "10\u00a0s, 10000"
  })
  void durations(String text, long millis) {
    assertThat(DurationType.betweenOrNever("0", "3650d").parse(text))
        .isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "s",
        "10 M",
        "10x",
        "1500",
        "-2",
        "-1s",
        "1.5",
        "0.5ms",
        "1,5s",
        "1e3",
        "30s5m",
        "5m5m",
        "5m30",
        "1h -30m",
        "0x10",
        "٣s",
        "3651d",
        "9223372036854775807d",
        "99999999999999999999"
      })
  void notDurations(String text) {
    assertThatThrownBy(() -> DurationType.betweenOrNever("0", "3650d").parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /**
   * Covers {@code cadastre.master.backup.keep=604800}, and {@code 6m}. The error gives the unit to
   * write.
   */
  @ParameterizedTest
  @CsvSource({
    "cadastre.master.backup.keep, 604800, 604800s",
    "cadastre.master.backup.keep, 6m, 6min",
    "cadastre.master.ufs.changes.ttl, 1.5 m, 1.5min",
    "cadastre.master.raft.election.timeout.min, 150, 150ms",
    "cadastre.user.file.metadata.sync.schedule, 3600, 3600s",
    "cadastre.master.backup.options, s3.request.timeout=60, 60s"
  })
  @Tag("bad-input:config.ambiguous.duration")
  void anAmbiguousDurationIsRefusedWithTheUnitToWrite(String name, String text, String remedy) {
    assertThatThrownBy(() -> ConfigKeys.byName(name).orElseThrow().parse(text, "site:3"))
        .hasMessageStartingWith(name)
        .hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @CsvSource({"10min, 10", "1h30m, 90", "2 weeks, 20160"})
  void retentions(String text, long minutes) {
    assertThat(ConfigKeys.BACKUP_KEEP.parse(text, "site:3")).hasMinutes(minutes);
  }

  @Test
  void neverIsOnlyAllowedWhereItIsSaid() {
    assertThatThrownBy(() -> DurationType.between("0", "1h").parse("-1"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "64KB, 65536",
    "64MB, 67108864",
    "1GB, 1073741824",
    "1tb, 1099511627776",
    "4096, 4096",
    "4096B, 4096",
    "64k, 65536",
    "2 MiB, 2097152",
    "1.5GB, 1610612736",
    "0.5 kb, 512",
    "1.1KB, 1126",
  })
  void byteSizes(String text, long bytes) {
    assertThat(ByteSizeType.between("0", "1TB").parse(text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "MB",
        "-1",
        "1.5.5GB",
        "0.0001KB",
        "1,5GB",
        "64PB",
        "2TB",
        "9999999999999TB",
        "64 M B"
      })
  void notByteSizes(String text) {
    assertThatThrownBy(() -> ByteSizeType.between("0", "1TB").parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "11", "1.0", "ten", "99999999999999999999", "0x5"})
  void notWholeNumbers(String text) {
    assertThatThrownBy(() -> ValueTypes.integer(1, 10, "things").parse(text))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> ValueTypes.longInteger(1, 10, "things").parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "NaN", "Infinity", "-0.1", "1.1", "half"})
  void notShares(String text) {
    assertThatThrownBy(() -> ValueTypes.decimal(0, 1, "share").parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void booleansInTheirUsualWords() {
    for (String text : new String[] {"TRUE", "yes", "On", "1"}) {
      assertThat(ValueTypes.bool().parse(text)).as(text).isTrue();
    }
    for (String text : new String[] {"false", "no", "off", "0"}) {
      assertThat(ValueTypes.bool().parse(text)).as(text).isFalse();
    }
    for (String text : new String[] {"", "2", "y", "truee", "never"}) {
      assertThatThrownBy(() -> ValueTypes.bool().parse(text))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void choicesIgnoreCase() {
    ValueType<MetadataLoadType> type = ValueTypes.oneOf(MetadataLoadType.class);
    assertThat(type.parse("always")).isEqualTo(MetadataLoadType.ALWAYS);
    assertThat(type.expected()).isEqualTo("one of NEVER, ONCE, ALWAYS");
    assertThat(ValueTypes.oneOf(ReadFrom.class).parse("ANY")).isEqualTo(ReadFrom.ANY);
    assertThat(ValueTypes.oneOf(ReadFrom.class).expected()).isEqualTo("one of auto, leader, any");
    assertThatThrownBy(() -> type.parse("twice")).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "linearizable, LINEARIZABLE, 0",
    "Session, SESSION, 0",
    "LOCAL, LOCAL, 0",
    "bounded=2s, BOUNDED, 2000",
    "BOUNDED = 1.5 min, BOUNDED, 90000",
    "bounded=1ms, BOUNDED, 1",
    "bounded=1h, BOUNDED, 3600000",
  })
  void levelsOfReads(String text, MetadataReadLevel.Kind kind, long boundMillis) {
    assertThat(new ReadLevelType().parse(text))
        .isEqualTo(new MetadataReadLevel(kind, Duration.ofMillis(boundMillis)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "soon",
        "2s",
        "bounded",
        "bounded=",
        "bounded=0",
        "bounded=-1s",
        "bounded=never",
        "bounded=61m",
        "bounded=2s=3s",
        "local=2s",
        "=2s"
      })
  void notLevelsOfReads(String text) {
    assertThatThrownBy(() -> new ReadLevelType().parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void pathsAreMadeAbsolute() {
    assertThat(ValueTypes.path().parse("a/../b")).isEqualTo(Path.of("b").toAbsolutePath());
    assertThat(ValueTypes.path().parse("/x")).isEqualTo(Path.of("/x"));
    assertThatThrownBy(() -> ValueTypes.path().parse("~/data")).hasMessageContaining("'~'");
    assertThatThrownBy(() -> ValueTypes.path().parse("file:///tmp/x")).hasMessageContaining("URI");
    assertThatThrownBy(() -> ValueTypes.path().parse("C:\\data")).hasMessageContaining("Windows");
    assertThatThrownBy(() -> ValueTypes.path().parse("\\srv\\data"))
        .hasMessageContaining("Windows");
    assertThatThrownBy(() -> ValueTypes.path().parse("a\0b")).hasMessageContaining("not a path");
    assertThatThrownBy(() -> ValueTypes.path().parse("")).hasMessage("empty");
  }

  @Test
  void addresses() {
    assertThat(ValueTypes.hostPorts().parse("a:1, [::1]:2,10.0.0.1:65535"))
        .containsExactly(
            new HostPort("a", 1), new HostPort("::1", 2), new HostPort("10.0.0.1", 65535));
    assertThat(new HostPort("::1", 2)).hasToString("[::1]:2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a:1,b:2,",
        "a:1\u00a0, b:2",
        "http://a:1,HTTP://b:2/",
        "\"a:1\",\"b:2\"",
      })
  void listsOfAddresses(String text) {
    assertThat(ValueTypes.hostPorts().parse(text))
        .containsExactly(new HostPort("a", 1), new HostPort("b", 2));
  }

  @Test
  void whatIsWrongWithAnAddressIsNamed() {
    assertThatThrownBy(() -> ValueTypes.hostPorts().parse("a:1,b"))
        .hasMessageStartingWith("'b' is not host:port; the port is missing");
    assertThatThrownBy(() -> ValueTypes.hostPorts().parse("::1"))
        .hasMessageContaining("an IPv6 address is written as [::1]:PORT");
    assertThatThrownBy(() -> ValueTypes.hostPorts().parse("https://a:1"))
        .hasMessage("remove https://");
  }

  @Test
  void theAddressToListenOnHasNoPort() {
    assertThat(ValueTypes.host().parse("::1")).isEqualTo("::1");
    assertThat(ValueTypes.host().parse("[::1]")).isEqualTo("::1");
    assertThatThrownBy(() -> ValueTypes.host().parse("127.0.0.1:19871"))
        .hasMessageContaining("remove the port");
    assertThatThrownBy(() -> ValueTypes.host().parse("http://localhost"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        "a:",
        ":1",
        "a:0",
        "a:65536",
        "a:-1",
        "a:1:2",
        "a:1,,b:1",
        ",",
        "a:1,a:1",
        "a b:1",
        "a:1 b:2",
        "a:1;b:2",
        "grpc://a:1",
        "[::1]",
        "[::1]2",
        "::1:2",
        "[]:1",
        "a:+1",
        "a:99999999999"
      })
  void notAddresses(String text) {
    assertThatThrownBy(() -> ValueTypes.hostPorts().parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theErrorNamesKeyValueProblemExpectationAndPlace() {
    assertThatThrownBy(() -> ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN.parse("5 years", "f:3"))
        .isInstanceOf(MetadataException.class)
        .hasMessage(
            "cadastre.master.raft.election.timeout.min: got '5 years' (unknown unit 'years');"
                + " expected a duration from 50ms to 5m, such as 500ms, 10s, 5m, 24h or 7d; f:3");
  }

  @Test
  void aSecretIsNeverShown() {
    ConfigKey<HostPort> key =
        KeyBuilder.key("cadastre.test.secret", new SecretAddress())
            .secret()
            .defaultValue("")
            .doc("A secret.");
    assertThat(key.shown("hunter2")).isEqualTo("***");
    assertThatThrownBy(() -> key.parse("hunter2", "f:1"))
        .hasMessageContaining("***")
        .hasMessageNotContaining("hunter2");
  }

  private static final class SecretAddress implements ValueType<HostPort> {
    @Override
    public HostPort parse(String text) {
      return HostPort.parse(text);
    }

    @Override
    public String expected() {
      return "host:port";
    }

    @Override
    public String unit() {
      return "address";
    }

    @Override
    public String range() {
      return "";
    }
  }

  @Test
  void aRepositoryIsAFullPathOrAUri() {
    ValueType<String> type = ValueTypes.directoryOrUri();
    for (String same : List.of("", "/backups", "s3://ops/backups/", "file:///backups")) {
      assertThat(type.parse(same)).isEqualTo(same);
      assertThat(type.warning(same, "")).isEmpty();
    }
    assertThat(type.parse("backups")).isEqualTo(Path.of("backups").toAbsolutePath().toString());
    assertThat(type.warning("backups", "").orElseThrow()).contains("relative");
    assertThatThrownBy(() -> type.parse("~/backups")).hasMessageContaining("not expanded");
  }
}
