package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

/** The memory, threads and files of RocksDB. */
@ConfigSection("Inode store")
public interface InodeStoreKeys {
  ConfigKey<Long> STORE_BLOCK_CACHE =
      key("cadastre.master.store.block.cache", ByteSizeType.between("1MB", "1TB"))
          .machineDefault(MachineDefault.BLOCK_CACHE)
          .doc(
              "The off-heap memory for the inode store's block cache. It fills on demand. With"
                  + " 3 bytes per inode, all filters and indexes fit in it.");

  ConfigKey<Long> STORE_WRITE_BUFFER =
      key("cadastre.master.store.write.buffer", ByteSizeType.between("1MB", "16GB"))
          .machineDefault(MachineDefault.WRITE_BUFFER)
          .doc(
              "The off-heap memory for rows that are not yet flushed to a file (the memtable)."
                  + " A start replays these rows. This is also the size of the data files, which"
                  + " doubles with each level.");

  ConfigKey<Long> STORE_MAX_WAL =
      key("cadastre.master.store.max.wal", ByteSizeType.between("1MB", "64GB"))
          .machineDefault(MachineDefault.MAX_WAL)
          .doc(
              "The size of the inode store's write-ahead log above which memtables are flushed"
                  + " to files.");

  ConfigKey<Integer> STORE_BACKGROUND_THREADS =
      key("cadastre.master.store.background.threads", ValueTypes.integer(2, 256, "threads"))
          .machineDefault(MachineDefault.BACKGROUND_THREADS)
          .doc(
              "The number of threads that flush and compact the inode store. A quarter of them,"
                  + " and at least one, flush.");

  ConfigKey<Integer> STORE_OPEN_FILES =
      key("cadastre.master.store.open.files", ValueTypes.integer(64, 1_000_000, "files"))
          .machineDefault(MachineDefault.OPEN_FILES)
          .doc(
              "The number of data files that the inode store keeps open. A lookup in any other"
                  + " file has to open it first.");
}
