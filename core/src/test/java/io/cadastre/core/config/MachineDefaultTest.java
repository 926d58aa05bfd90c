package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineDefaultTest {
  /** With the heap that the launcher chooses. */
  private static Machine machine(int cores, long memoryMb, long openFiles, long diskGb) {
    long heap = MasterJvm.heapMb(cores, memoryMb << 20) << 20;
    return new Machine(cores, memoryMb << 20, heap, openFiles, diskGb << 30, diskGb << 30);
  }

  private static String shown(Machine machine, ConfigKey<?>... keys) {
    Configuration configuration = Configuration.defaults().on(machine);
    return Stream.of(keys).map(configuration::shown).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource({
    " 1,   1024,  384, 64MB 16MB 128MB 2 256 160 32715 256MB",
    "64,   1024,  384, 64MB 16MB 128MB 2 256 160 32715 256MB",
    " 2,   1536,  512, 192MB 16MB 128MB 2 256 160 52848 256MB",
    " 4,   8192,  512, 1024MB 16MB 128MB 2 256 160 52848 256MB",
    " 2,  24576, 1536, 3072MB 16MB 128MB 2 256 160 213909 256MB",
    " 2, 524288, 2048, 65536MB 16MB 128MB 2 256 160 294440 256MB",
    "16,  65536, 4096, 8192MB 64MB 512MB 8 256 160 616562 1024MB",
    "64, 524288, 8192, 65536MB 64MB 512MB 16 512 640 1260807 1024MB"
  })
  void coresAndMemory(int cores, long memoryMb, long heapMb, String expected) {
    Machine machine = machine(cores, memoryMb, 65_536, 100);
    assertThat(machine.heapBytes() >> 20).isEqualTo(heapMb);
    assertThat(
            shown(
                machine,
                ConfigKeys.STORE_BLOCK_CACHE,
                ConfigKeys.STORE_WRITE_BUFFER,
                ConfigKeys.STORE_MAX_WAL,
                ConfigKeys.STORE_BACKGROUND_THREADS,
                ConfigKeys.UFS_THREADS,
                ConfigKeys.SYNC_ACCESS_POOL_SIZE,
                ConfigKeys.DIRECTORY_CACHE_ENTRIES,
                ConfigKeys.MASTER_DISK_FREE_MIN))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "    128,     0, 64 1000000 1280MB",
    "   1024,    20, 256 1000000 1280MB",
    "  65536,   200, 16384 10000000 10240MB",
    "1048576, 10000, 100000 100000000 32768MB"
  })
  void openFilesAndDisk(long openFiles, long diskGb, String expected) {
    assertThat(
            shown(
                machine(8, 65_536, openFiles, diskGb),
                ConfigKeys.STORE_OPEN_FILES,
                ConfigKeys.STORE_CHANGES_MAX,
                ConfigKeys.AUDIT_LOG_MAX))
        .isEqualTo(expected);
  }

  @Test
  void theDefaultsAreValidAndFitEveryMachine() {
    for (int cores = 1; cores <= 1_024; cores *= 2) {
      for (long memoryMb = 768; memoryMb <= 16L << 20; memoryMb += memoryMb / 3) {
        Machine machine = machine(cores, memoryMb, 1_024, 10);
        Configuration configuration = Configuration.defaults().on(machine);
        ConfigKeys.all().forEach(key -> assertThat(configuration.get(key)).isNotNull());
        assertThat(ConfigRules.problems(ConfigScope.MASTER, configuration)).isEmpty();
        assertThat(MachineReport.overcommitment(configuration)).as("%s", machine).isEmpty();
      }
    }
  }

  @Test
  void anExplicitHeapLeavesLessForTheCache() {
    Machine machine = new Machine(4, 4L << 30, 3L << 30, 1_024, 0, 0);
    assertThat(shown(machine, ConfigKeys.STORE_BLOCK_CACHE)).isEqualTo("256MB");
  }

  @Test
  void anExplicitSettingWinsAndIsReported() {
    Configuration configuration =
        Configuration.defaults()
            .with(ConfigKeys.STORE_BLOCK_CACHE, "1GB", "test")
            .on(machine(1, 1_024, 1_024, 20));
    assertThat(configuration.get(ConfigKeys.STORE_BLOCK_CACHE)).isEqualTo(1L << 30);
    assertThat(MachineReport.lines(configuration))
        .contains(
            "Sizing for cores=1, memory=1024MB, heap=384MB, open files=1024, disk=20.0GB,"
                + " log disk=20.0GB",
            "Defaults from open files: store.open.files=256",
            "Set explicitly: store.block.cache=1GB");
    assertThat(MachineReport.overcommitment(configuration))
        .hasValueSatisfying(warning -> assertThat(warning).contains("1792MB", "only 1024MB"));
  }
}
