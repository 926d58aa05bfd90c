package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;

/** Incomplete files, deleted directories, the directory cache and listings. */
@ConfigSection("Files and listings")
public interface NamespaceKeys {
  ConfigKey<Duration> FILE_INCOMPLETE_TTL =
      key("cadastre.master.file.incomplete.ttl", DurationType.between("1s", "3650d"))
          .defaultValue("24h")
          .doc(
              "How long a file may remain created but not completed before it expires. The"
                  + " leader checks the store before it expires a file. The write lease of an upload ends"
                  + " after the same time.");

  ConfigKey<Duration> FILE_INCOMPLETE_SCAN_INTERVAL =
      key("cadastre.master.file.incomplete.scan.interval", DurationType.between("1s", "7d"))
          .defaultValue("10m")
          .doc("How often the leader scans for expired incomplete files.");

  ConfigKey<Integer> RECLAIM_ENTRIES_PER_SECOND =
      key(
              "cadastre.master.reclaim.entries.per.second",
              ValueTypes.integer(1, 100_000_000, "entries/s"))
          .defaultValue("100000")
          .doc(
              "The maximum rate at which the entries of recursively deleted directories are"
                  + " reclaimed in the background. The rate drops to a tenth while recursive syncs are"
                  + " throttled.");

  ConfigKey<Integer> DIRECTORY_CACHE_ENTRIES =
      key(
              "cadastre.master.directory.cache.entries",
              ValueTypes.integer(0, 1_000_000_000, "entries"))
          .machineDefault(MachineDefault.DIRECTORY_CACHE)
          .doc(
              "The number of directories that are cached for path resolution. The sync marks of"
                  + " as many mounted directories are cached too, and an eighth as many mounted"
                  + " files. Together they take about 400 bytes for each directory.");

  ConfigKey<Long> LIST_CACHE_SIZE =
      key("cadastre.master.list.cache.size", ByteSizeType.between("0", "1TB"))
          .machineDefault(MachineDefault.LIST_CACHE)
          .doc(
              "The heap for the encoded entries of recently listed directories; 0 disables this"
                  + " cache. A file in a bucket takes about 60 bytes plus its name.");

  ConfigKey<Integer> LIST_PAGE_ENTRIES =
      key("cadastre.master.list.page.entries", ValueTypes.integer(1, 10_000, "entries"))
          .defaultValue("2000")
          .doc(
              "The default number of entries in one page of a listing. A client may request up"
                  + " to 10000.");

  ConfigKey<Integer> LIST_VIEWS_MAX =
      key("cadastre.master.list.views.max", ValueTypes.integer(1, 100_000, "views"))
          .defaultValue("64")
          .doc(
              "The maximum number of open views on one master. A view is the point-in-time"
                  + " state that a listing reads. Each user gets a share, and"
                  + " further listings are queued.");

  ConfigKey<Duration> LIST_VIEW_IDLE =
      key("cadastre.master.list.view.idle", DurationType.between("1s", "24h"))
          .defaultValue("60s")
          .doc(
              "How long the view of an interrupted listing is kept for resuming. A listing whose"
                  + " client reads nothing for this long loses its view as soon as another listing waits"
                  + " for one.");

  ConfigKey<Duration> LIST_VIEW_LIFE =
      key("cadastre.master.list.view.ttl", DurationType.between("1s", "24h"))
          .defaultValue("10m")
          .doc(
              "The maximum lifetime of a view. The disk space of the rows that a view can see"
                  + " cannot be reclaimed while it is open.");
}
