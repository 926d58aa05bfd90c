package io.cadastre.server.api.http.routes;

import static io.cadastre.server.api.http.request.Field.optional;
import static io.cadastre.server.api.http.request.Field.required;

import io.cadastre.core.json.MountJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The routes for mounts and path policies. */
final class MountRoutes {
  private static final Field WRITABLE =
      optional("writable", Field.Type.FLAG, "Whether operations may change the store.");

  private MountRoutes() {}

  static List<Route> of(ApiCalls calls) {
    return List.of(
        mounts(calls),
        mount(calls),
        updateMount(calls),
        unmount(calls),
        checkMount(calls),
        policies(calls),
        setPolicy(calls),
        unsetPolicy(calls));
  }

  private static Route mounts(ApiCalls calls) {
    return Route.get(
            "/v1/mounts",
            "Returns the mount table, like `fs mounts`.",
            List.of(
                optional(
                    "state",
                    Field.Type.FLAG,
                    "Adds each mount's state and balance, and the gateways. That takes a call to every master.")),
            new MountsResource(calls))
        .returns(MountSchemas.MOUNTS)
        .example(
            "",
            """
            {"mounts":[{"path":"/data","storeUri":"s3://bucket/","storeType":"s3",
             "storeKind":"object-store","writable":true,
             "shared":false,"options":{},"mountId":2}]}
            """);
  }

  private static Route mount(ApiCalls calls) {
    return Route.post(
            "/v1/mounts",
            "Mounts a store, like `fs mount`. The mount is read-only unless `writable` is"
                + " true.",
            List.of(
                required(
                    "path",
                    Field.Type.PATH,
                    "The absolute path of the mount point. Its parent must exist."),
                required(
                    "storeUri", Field.Type.TEXT, "The URI of the store, such as file:///srv/data."),
                WRITABLE,
                optional(
                    "shared",
                    Field.Type.FLAG,
                    "Allows a store path that overlaps another mount's."),
                optional(
                    "options",
                    Field.Type.MAP,
                    "The mount options. Give a secret as a reference that the masters resolve:"
                        + " env:VARIABLE or file:PATH."),
                optional(
                    "owner",
                    Field.Type.TEXT,
                    "For a store without owners, such as a bucket: the owner of the mount point."),
                optional(
                    "group",
                    Field.Type.TEXT,
                    "For a store without owners: the group of the mount point."),
                optional(
                    "mode",
                    Field.Type.MODE,
                    "For a store without owners: the mode of the mount point, by default `\"0700\"`.")),
            new ChangeResource(calls, MountsResource::mount, MountsResource::mounted))
        .returns(MountSchemas.MOUNTED)
        .example(
            """
            {"path":"/files","storeUri":"file:///srv/data"}
            """,
            """
            {"path":"/files","storeUri":"file:///srv/data","repeated":false,"stateIndex":1043}
            """);
  }

  private static Route updateMount(ApiCalls calls) {
    return Route.post(
            "/v1/mounts/update",
            "Changes a mount, like `fs update-mount`. Settings that the request omits"
                + " stay unchanged.",
            List.of(
                Field.PATH,
                WRITABLE,
                optional("options", Field.Type.MAP, "The mount options to add or replace."),
                optional("removeOptions", Field.Type.LIST, "The names of mount options to remove."),
                optional(
                    "acceptRoot",
                    Field.Type.FLAG,
                    "Accepts the store's current root in place of the one that was mounted."),
                optional(
                    "activate",
                    Field.Type.FLAG,
                    "Lets a mount that was restored from a backup access its store again.")),
            new ChangeResource(calls, MountsResource::update, MountsResource::updated))
        .returns(MountSchemas.UPDATED)
        .example(
            """
            {"path":"/files","writable":true}
            """,
            """
            {"path":"/files","changed":true,"repeated":false,"stateIndex":1043}
            """);
  }

  private static Route unmount(ApiCalls calls) {
    return Route.post(
            "/v1/mounts/remove",
            "Removes a mount and all entries below it, like `fs unmount`. The store is"
                + " not changed.",
            List.of(Field.PATH),
            new ChangeResource(calls, MountsResource::unmount, MountsResource::unmounted))
        .returns(MountSchemas.UNMOUNTED)
        .example(
            """
            {"path":"/files"}
            """,
            """
            {"path":"/files","unmounted":true,"repeated":false,"stateIndex":1043}
            """);
  }

  private static Route checkMount(ApiCalls calls) {
    return Route.post(
            "/v1/mounts/check",
            "Tries what a mount needs from its store on every master, like `fs check-mount`. The status is 200"
                + " even if a check fails.",
            List.of(
                optional("path", Field.Type.PATH, "The mount point of an existing mount."),
                optional("storeUri", Field.Type.TEXT, "Instead of `path`: the URI of a store."),
                optional(
                    "writable",
                    Field.Type.FLAG,
                    "With `storeUri`: checks it for a writable mount."),
                optional("options", Field.Type.MAP, "With `storeUri`: the mount options."),
                optional(
                    "testWrites",
                    Field.Type.FLAG,
                    "Lets the check of a writable mount write below one new scratch directory."),
                optional(
                    "testUser",
                    Field.Type.TEXT,
                    "The user to impersonate, and to give a new directory to. The default is the"
                        + " caller."),
                optional(
                    "policyOnly",
                    Field.Type.FLAG,
                    "Returns the least IAM policy for an S3 mount, and runs no checks."),
                optional(
                    "timeout", Field.Type.DURATION, "The timeout of the request, such as 2m.")),
            exchange -> MountsResource.check(calls, exchange))
        .returns(MountJson.CHECKED_SCHEMA, MountJson.ACCESS_POLICY_SCHEMA)
        .example(
            """
            {"path":"/files"}
            """,
            """
            {"storeUri":"file:///srv/data","passed":true,"checks":[
             {"name":"root","status":"OK","detail":"file:///srv/data is a directory","master":"m1"}],
             "masters":[{"name":"m1","status":"OK"}]}
            """);
  }

  private static Route policies(ApiCalls calls) {
    return Route.get(
            "/v1/policies",
            "Returns path policies, like `path-conf list`.",
            List.of(
                optional(
                    "path", Field.Type.PATH, "Returns only the policies at or below this path."),
                optional(
                    "effective",
                    Field.Type.FLAG,
                    "Returns the values that apply to the path, and their origins.")),
            new PoliciesResource(calls))
        .returns(MountSchemas.POLICIES, MountSchemas.EFFECTIVE)
        .example(
            "path=/data",
            """
            {"policies":[{"path":"/data",
             "properties":{"cadastre.user.file.metadata.sync.interval":"5m"}}]}
            """);
  }

  private static Route setPolicy(ApiCalls calls) {
    return Route.post(
            "/v1/policies",
            "Sets keys, such as the sync interval, for a subtree, like `path-conf set`."
                + " Other keys of the path stay unchanged.",
            List.of(
                Field.PATH,
                required(
                    "properties",
                    Field.Type.MAP,
                    "The values by key, such as cadastre.user.file.metadata.sync.interval.")),
            new ChangeResource(calls, PoliciesResource::set, PoliciesResource::changed))
        .returns(MountSchemas.UPDATED)
        .example(
            """
            {"path":"/data","properties":{"cadastre.user.file.metadata.sync.interval":"5m"}}
            """,
            """
            {"path":"/data","changed":true,"repeated":false,"stateIndex":1043}
            """);
  }

  private static Route unsetPolicy(ApiCalls calls) {
    return Route.post(
            "/v1/policies/remove",
            "Removes keys from a path's policy, like `path-conf unset`.",
            List.of(
                Field.PATH,
                optional(
                    "keys", Field.Type.LIST, "The keys to remove. The default is all of them.")),
            new ChangeResource(calls, PoliciesResource::unset, PoliciesResource::changed))
        .returns(MountSchemas.UPDATED)
        .example(
            """
            {"path":"/data"}
            """,
            """
            {"path":"/data","changed":true,"repeated":false,"stateIndex":1043}
            """);
  }
}
