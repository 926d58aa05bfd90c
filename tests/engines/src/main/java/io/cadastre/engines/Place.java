package io.cadastre.engines;

/**
 * The directory of one run of a job. It does not exist when the job starts.
 *
 * @param url where the job works: through Cadastre, or on the bare store
 * @param storeUrl the same directory on the bare store, for other writers and for checking what the
 *     store really holds
 * @param namespacePath the same directory in the namespace; empty in a run on the bare store
 * @param killLeader kills the leader and returns without waiting for a new one; in a run on the
 *     bare store it kills nothing
 */
record Place(String url, String storeUrl, String namespacePath, Runnable killLeader) {
  String name() {
    return url.substring(url.lastIndexOf('/') + 1);
  }

  /** For {@link Engine#gatewayJobs}. */
  S3Endpoint endpoint() {
    return namespacePath.isEmpty() ? S3Endpoint.bare() : S3Endpoint.gateway();
  }

  /** Makes an example of the manual work in this directory. */
  String adapt(String example) {
    return example.replace(Manual.EXAMPLE_MOUNT, url);
  }
}
