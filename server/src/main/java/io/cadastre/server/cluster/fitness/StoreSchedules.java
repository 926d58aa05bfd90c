package io.cadastre.server.cluster.fitness;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Picks the probes and the findings of all mounts from their schedules. */
final class StoreSchedules {
  /** Spreads the first probes of a master with many mounts. */
  private static final int MAX_STARTS = 4;

  private StoreSchedules() {}

  /** The probes that the caller must start now. */
  static List<Probe> due(
      Collection<StoreSchedule> all, List<Standing> others, boolean leads, long now) {
    List<Probe> due = new ArrayList<>();
    for (StoreSchedule schedule : all) {
      if (due.size() < MAX_STARTS && schedule.take(others, leads, now)) {
        due.add(schedule.probe());
      }
    }
    return due;
  }

  /** The failures, and the passes that fail on another voter, sorted by path. */
  static List<Finding> findings(Collection<StoreSchedule> all, List<Standing> others, long now) {
    List<Finding> findings = new ArrayList<>();
    all.forEach(schedule -> schedule.addFindings(findings, others, now));
    findings.sort(Comparator.comparing(Finding::subject));
    return findings;
  }
}
