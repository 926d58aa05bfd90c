package io.cadastre.server.sync.run;

/** What a run counts. */
public enum Count {
  DIRECTORIES,
  FILES,
  CREATED,
  UPDATED,
  REPLACED,
  DELETED,
  UNCHANGED,
  /** The unchanged entries that {@link SpanDigests} recognized. */
  RECOGNIZED,
  SKIPPED,
  FAILED,
  LISTINGS,
  LOOKUPS,
  /** Directories and listings that are waiting. */
  QUEUED
}
