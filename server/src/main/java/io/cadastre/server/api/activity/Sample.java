package io.cadastre.server.api.activity;

/**
 * A call that has ended and was chosen to be counted.
 *
 * @param address the client's host and port
 * @param path empty if the call has none
 * @param weight the number of calls that it stands for
 */
record Sample(
    String user,
    String address,
    String operation,
    String path,
    Outcome outcome,
    long nanos,
    int weight) {
  enum Outcome {
    SERVED,
    FAILED,
    REFUSED;

    /**
     * @param result as in the audit log
     */
    static Outcome of(String result) {
      return switch (result) {
        // Redirects, progress reports and listings that a client closes early are routine.
        case "OK", "NOT_LEADER", "RUNNING", "WAITING", "LEFT" -> SERVED;
        case "BUSY" -> REFUSED;
        default -> FAILED;
      };
    }
  }

  /** The address without its port, which differs for each connection. */
  String host() {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? address : address.substring(0, colon);
  }

  /** The first components of the path; the whole path for the depth 0. */
  String prefix(int depth) {
    int end = 0;
    for (int i = 0; i < depth && end >= 0; i++) {
      end = path.indexOf('/', end + 1);
    }
    return end > 0 ? path.substring(0, end) : path;
  }
}
