package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.json.MountJson;
import io.cadastre.core.json.PolicyJson;
import io.cadastre.core.json.Schema;
import io.cadastre.core.json.Schema.Type;

/** The responses about mounts and path policies. */
final class MountSchemas {
  static final Schema MOUNTS =
      Schema.object("Mounts", "The mount table.")
          .has("mounts", Type.of(MountJson.MOUNT_SCHEMA).array(), "All mounts.")
          .optional("gateways", Type.of(MountJson.GATEWAY_SCHEMA).array(), "With `state`.")
          .optional(
              "missingMasters",
              STRING.array(),
              "With `state`: the masters whose counts the balances lack.");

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

  static final Schema POLICIES =
      Schema.object("Policies", "The response without `effective`.")
          .has(
              "policies",
              Type.of(PolicyJson.POLICY_SCHEMA).array(),
              "The policies at or below the path.");

  static final Schema EFFECTIVE =
      Schema.object("EffectivePolicy", "The response with `effective`.")
          .has("path", STRING, "The requested path.")
          .has(
              "properties",
              Type.of(PolicyJson.EFFECTIVE_VALUE_SCHEMA).array(),
              "One item for each key that a policy can set.");

  private MountSchemas() {}
}
