package io.cadastre.cli.tools;

import io.cadastre.cli.base.JournalTools.Figures;
import io.cadastre.core.json.Json;
import io.cadastre.journal.tools.JournalStat;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** The figures of a storage, for people and for programs. */
final class StorageFigures {
  private StorageFigures() {}

  static Figures of(JournalStat stat) {
    return new Figures(lines(stat), json(stat));
  }

  private static Map<String, String> lines(JournalStat stat) {
    Map<String, String> figures = new LinkedHashMap<>();
    figures.put("cluster id", stat.identity().clusterId().toString());
    figures.put("node", stat.identity().nodeName());
    figures.put("incarnation", stat.identity().incarnation().toString());
    figures.put("log", stat.logStart() + " to " + stat.logEnd());
    figures.put("applied", "term " + stat.appliedTerm() + " index " + stat.appliedIndex());
    figures.put("index base", Long.toString(stat.indexBase()));
    figures.put("recovery epoch", Long.toString(stat.recoveryEpoch()));
    figures.put("format level", Long.toString(stat.formatLevel()));
    figures.put("cluster time", Instant.ofEpochMilli(stat.clusterMillis()).toString());
    figures.put("next inode id", Long.toString(stat.nextInodeId()));
    stat.segments()
        .forEach(segment -> figures.put("segment " + segment.name(), segment.bytes() + " bytes"));
    stat.rows()
        .forEach((family, rows) ->
            figures.put(
                "rows " + family.storedName(),
                rows + " (about " + stat.bytes().get(family) + " bytes)"));
    return figures;
  }

  private static Json json(JournalStat stat) {
    return Json.object()
        .put("clusterId", stat.identity().clusterId())
        .put("node", stat.identity().nodeName())
        .put("incarnation", stat.identity().incarnation())
        .put("logStart", known(stat.logStart()))
        .put("logEnd", known(stat.logEnd()))
        .put("appliedTerm", stat.appliedTerm())
        .put("appliedIndex", known(stat.appliedIndex()))
        .put("indexBase", stat.indexBase())
        .put("recoveryEpoch", stat.recoveryEpoch())
        .put("formatLevel", stat.formatLevel())
        .time("clusterTime", stat.clusterMillis())
        .put("nextInodeId", stat.nextInodeId())
        .putAll(
            "segments",
            stat.segments(),
            segment ->
                Json.object()
                    .put("name", segment.name())
                    .put("start", segment.start())
                    .put("end", known(segment.end()))
                    .put("bytes", segment.bytes()))
        .putAll(
            "families",
            stat.rows().keySet(),
            family ->
                Json.object()
                    .put("name", family.storedName())
                    .put("rows", stat.rows().get(family))
                    .put("bytes", stat.bytes().get(family)));
  }

  /** An index; null instead of -1 for none. */
  private static Long known(long index) {
    return index < 0 ? null : index;
  }
}
