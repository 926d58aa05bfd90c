package io.cadastre.server.http;

import static io.cadastre.server.http.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.Schema.Type.INTEGER;
import static io.cadastre.server.http.Schema.Type.STRING;
import static io.cadastre.server.http.Schema.Type.STRING_MAP;

import io.cadastre.server.http.Schema.Type;

/** The responses about mounts and path policies. */
final class MountSchemas {
  private static final Schema EVENTS =
      Schema.object("MountEvents", "The state of a mount's event source.")
          .has("source", STRING, "The queue, name service or directory.")
          .time("read", "The time up to which events have been read.")
          .has("changes", INTEGER, "Changes that events have reported.")
          .has("missed", INTEGER, "Changes that a comparison found and that no event had reported.")
          .has("gaps", INTEGER, "How often events may have been lost.")
          .time("lastGap", Schema.Presence.OPTIONAL, "When that last happened.")
          .optional("gapReason", STRING, "Why that last happened.");

  private static final Schema MOUNT =
      Schema.object("Mount", "A mounted store.")
          .has("path", STRING, "The mount point.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("storeType", STRING, "The kind of store.")
          .has("writable", BOOLEAN, "Whether operations may change the store.")
          .has("shared", BOOLEAN, "Whether the store path may overlap another mount's.")
          .has("options", STRING_MAP, "The mount options. Secrets are masked.")
          .has("mountId", INTEGER, "The id of the mount.")
          .optional(
              "rootIdentity",
              STRING,
              "What identifies the store's root, so that a replaced root is detected.")
          .optional(
              "storePlace",
              STRING,
              "The location of the store's root, by a name that is the same in all" + " clusters.")
          .optional(
              "condition",
              STRING,
              "What is wrong, such as GUARDED, and why. Absent for a healthy mount.")
          .optional("events", Type.of(EVENTS), "Set if the mount receives store events.");

  static final Schema MOUNTS =
      Schema.object("Mounts", "The mount table.")
          .has("mounts", Type.of(MOUNT).array(), "All mounts.");

  static final Schema MOUNTED =
      Schema.object("Mounted", "The new mount.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The mount point.")
          .has("storeUri", STRING, "The URI from the request.")
          .optional("notice", STRING, "A warning about the store, which did not prevent the mount.")
          .optional(
              "access",
              STRING,
              "For a store without owners: a sentence that says who can list the mount point.");

  static final Schema UNMOUNTED =
      Schema.object("Unmounted", "The removed mount.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The former mount point.")
          .has("unmounted", BOOLEAN, "Always true.");

  static final Schema UPDATED =
      Schema.object("Updated", "The result of a change of settings.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("changed", BOOLEAN, "False if there was nothing to change.")
          .optional(
              "notice",
              STRING,
              "A warning about a mount's store, which did not prevent the change.");

  private static final Schema CHECK =
      Schema.object("MountCheck", "One check of a store.")
          .has("name", STRING, "What was checked, such as `listing` or `s3:PutObject`.")
          .has("status", STRING, "`OK`, `WARNING`, `FAILED` or `SKIPPED`.")
          .has("detail", STRING, "What the check has seen, or why it did not run.")
          .optional("remedy", STRING, "What to do.");

  static final Schema CHECKED =
      Schema.object("MountChecks", "The response without `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("passed", BOOLEAN, "Whether no check has failed.")
          .has("checks", Type.of(CHECK).array(), "The checks, in order.");

  static final Schema ACCESS_POLICY =
      Schema.object("MountAccessPolicy", "The response with `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("policy", STRING, "The IAM policy, as JSON text.");

  private static final Schema POLICY =
      Schema.object("Policy", "The settings of a subtree.")
          .has("path", STRING, "The root of the subtree.")
          .has("properties", STRING_MAP, "The values by key.");

  static final Schema POLICIES =
      Schema.object("Policies", "The response without `effective`.")
          .has("policies", Type.of(POLICY).array(), "The policies at or below the path.");

  private static final Schema EFFECTIVE_VALUE =
      Schema.object("EffectiveValue", "A setting that applies to a path.")
          .has("key", STRING, "The configuration key.")
          .has("value", STRING, "Its value.")
          .has(
              "origin",
              STRING,
              "Where it is set: `policy PATH`, `master configuration` or `default`.");

  static final Schema EFFECTIVE =
      Schema.object("EffectivePolicy", "The response with `effective`.")
          .has("path", STRING, "The requested path.")
          .has(
              "properties",
              Type.of(EFFECTIVE_VALUE).array(),
              "One item for each key that a policy can set.");

  private MountSchemas() {}
}
