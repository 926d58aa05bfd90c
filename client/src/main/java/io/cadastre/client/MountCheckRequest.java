package io.cadastre.client;

import io.cadastre.core.api.proto.CheckMount;

/** What {@link MetadataClient#checkMount} checks, and how. Immutable. */
public final class MountCheckRequest {
  private final CheckMount request;

  private MountCheckRequest(CheckMount.Builder request) {
    this.request = request.build();
  }

  /** Checks the mount at a path, with its own options. */
  public static MountCheckRequest ofMount(String path) {
    return new MountCheckRequest(CheckMount.newBuilder().setPath(path));
  }

  /** Checks a store as if it were mounted with these options. */
  public static MountCheckRequest ofStore(String storeUri, MountOptions options) {
    return new MountCheckRequest(
        CheckMount.newBuilder()
            .setStoreUri(storeUri)
            .setWritable(options.writable())
            .addAllOptions(Operation.mountOptions(options.properties())));
  }

  /** Lets the check of a writable mount write below one new scratch directory. */
  public MountCheckRequest withTestWrites(boolean testWrites) {
    return new MountCheckRequest(request.toBuilder().setTestWrites(testWrites));
  }

  /** The user to impersonate and to give a new directory to; empty for the caller. */
  public MountCheckRequest withTestUser(String user) {
    return new MountCheckRequest(request.toBuilder().setTestUser(user));
  }

  /** Returns the least IAM policy for the mount instead of running checks. */
  public MountCheckRequest withPolicyOnly(boolean policyOnly) {
    return new MountCheckRequest(request.toBuilder().setPolicyOnly(policyOnly));
  }

  CheckMount toProto() {
    return request;
  }
}
