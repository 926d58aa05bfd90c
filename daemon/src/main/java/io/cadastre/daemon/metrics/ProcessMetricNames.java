package io.cadastre.daemon.metrics;

/** The metrics of the process, its health and its disk. */
public interface ProcessMetricNames {
  MetricGroup HEALTH = new MetricGroup("Health");
  MetricName MASTER_INFO =
      HEALTH
          .gauge("cadastre.master.info", "member", "version")
          .unit("always 1")
          .help("The name and release of this master.");
  MetricName HEALTH_READY =
      HEALTH
          .gauge("cadastre.health.ready")
          .unit("0 or 1")
          .help(
              "1 if this master is the serving leader or follows a leader, as at `/health/ready`.");
  MetricName HEALTH_WARNINGS =
      HEALTH
          .gauge("cadastre.health.warnings", "code")
          .unit("warnings")
          .advice(
              "Above 0, `cadastre health` prints the text. See the"
                  + " [codes](../operating/monitoring.md#health-endpoints).")
          .help("Warnings of this master with this code.");
  MetricName FITNESS_PROBLEMS =
      HEALTH
          .gauge("cadastre.fitness.problems", "check")
          .unit("problems")
          .advice("Above 0, see [Fitness](../operating/monitoring.md#fitness).")
          .help("Problems that this fitness check finds on this master.");
  MetricName FITNESS_HANDOVERS =
      HEALTH
          .counter("cadastre.fitness.handovers")
          .unit("attempts")
          .advice("The server log has the reason of each.")
          .help("Attempts of this master to give up leadership because it was unfit.");

  MetricGroup PROCESS = new MetricGroup("Process");
  MetricName PROCESS_START_SECONDS =
      PROCESS
          .gauge("cadastre.process.start.seconds")
          .unit("seconds")
          .help("Start of the process, in Unix time.");
  MetricName PROCESS_CPU_MILLIS =
      PROCESS
          .counter("cadastre.process.cpu.millis")
          .unit("milliseconds")
          .help("CPU time that the process has used; 0 if unknown.");
  MetricName PROCESS_CPU_SECONDS =
      PROCESS
          .gauge("cadastre.process.cpu.seconds")
          .unit("seconds")
          .help("CPU time that the process has used, as a gauge; -1 if unknown.");
  MetricName PROCESS_RESIDENT_BYTES =
      PROCESS
          .gauge("cadastre.process.resident.bytes")
          .unit("bytes")
          .help("Resident memory; -1 if unknown.");
  MetricName PROCESS_OPEN_FILES =
      PROCESS
          .gauge("cadastre.process.open.files")
          .unit("files")
          .help("Open file descriptors; -1 if unknown.");
  MetricName JVM_HEAP_USED_BYTES =
      PROCESS.gauge("cadastre.jvm.heap.used.bytes").unit("bytes").help("Heap in use.");
  MetricName JVM_HEAP_MAX_BYTES =
      PROCESS.gauge("cadastre.jvm.heap.max.bytes").unit("bytes").help("Maximum size of the heap.");
  MetricName MEMORY_USED_BYTES =
      PROCESS
          .gauge("cadastre.memory.used.bytes", "bound")
          .unit("bytes")
          .help(
              "The estimated memory of each structure in the [memory"
                  + " budget](../operating/sizing.md#memory-budget).");
  MetricName MEMORY_LIMIT_BYTES =
      PROCESS
          .gauge("cadastre.memory.limit.bytes", "bound")
          .unit("bytes")
          .help("The limit of each structure in the memory budget.");
  MetricName MEMORY_DISCONNECTS =
      PROCESS
          .counter("cadastre.memory.disconnects")
          .unit("disconnects")
          .advice("If it rises, a client [does not read](../operating/sizing.md#unread-responses).")
          .help("Streams and connections that were closed to free the memory that they held.");
  MetricName JVM_GC_MILLIS =
      PROCESS
          .counter("cadastre.jvm.gc.millis")
          .unit("milliseconds")
          .help("Total time spent in garbage collection.");
  MetricName JVM_GC_SECONDS =
      PROCESS
          .gauge("cadastre.jvm.gc.seconds")
          .unit("seconds")
          .help("Total time spent in garbage collection, as a gauge.");
  MetricName JVM_THREADS =
      PROCESS.gauge("cadastre.jvm.threads").unit("threads").help("Live threads.");
  MetricName DISK_FREE_BYTES =
      PROCESS
          .gauge("cadastre.disk.free.bytes")
          .unit("bytes")
          .help("Free space on the disk of the storage directory.");
  MetricName DISK_USED_BYTES =
      PROCESS
          .gauge("cadastre.disk.used.bytes")
          .unit("bytes")
          .help(
              "Used space on the disk of the storage directory, including other programs' files.");
  MetricName DISK_LOW =
      PROCESS
          .gauge("cadastre.disk.low")
          .unit("0 or 1")
          .advice("At 1, see [Disk nearly full](../operating/troubleshooting.md#disk-nearly-full).")
          .help("1 while this master must not lead or write because its disk is nearly full.");
  MetricName LOG_LINES_DROPPED =
      PROCESS
          .counter("cadastre.log.lines.dropped")
          .unit("lines")
          .advice("If it rises, see [Blocked logs](../operating/monitoring.md#blocked-logs).")
          .help("Lines that the server log, standard output or standard error could not take.");
  MetricName AUDIT_LINES_DROPPED =
      PROCESS
          .counter("cadastre.audit.lines.dropped")
          .unit("lines")
          .advice("If it rises, see [Blocked logs](../operating/monitoring.md#blocked-logs).")
          .help("Lines that are missing from the audit log, because it could not be written.");
  MetricName SERIES_DROPPED =
      PROCESS
          .counter("cadastre.metrics.series.dropped")
          .unit("series")
          .help(
              "Series that were merged into the label value 'other' because a metric had too"
                  + " many.");
}
