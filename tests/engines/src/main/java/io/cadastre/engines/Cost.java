package io.cadastre.engines;

import java.util.List;

/**
 * What one run of a job has sent.
 *
 * @param uploads the objects that it has written or copied, without markers
 * @param directories the directory markers that it has written
 * @param calls to the masters
 */
record Cost(int requests, int uploads, int directories, long calls) {
  /** The requests that any job may add, such as the first sync of its directory. */
  private static final int CONSTANT = 5;

  /** One lookup for a directory of its name, and one for the time and ETag that it has got. */
  private static final int PER_UPLOAD = 2;

  /** The lookup of its name, the marker and its deletion, and its first listing. */
  private static final int PER_DIRECTORY = 4;

  /**
   * @param requests as {@link StoreProxy#take} returns them
   */
  static Cost of(List<String> requests, long calls) {
    return new Cost(
        requests.size(),
        count(requests, "PUT [^?]*[^/?](\\?x-id=\\w+)?|POST .*\\?uploadId=.*"),
        count(requests, "PUT [^?]*/(\\?.*)?"),
        calls);
  }

  private static int count(List<String> requests, String pattern) {
    return (int) requests.stream().filter(request -> request.matches(pattern)).count();
  }

  boolean isWithin(Cost bare) {
    return requests <= bare.requests + CONSTANT;
  }

  /** The most requests that the guarantees of this run's writes explain. */
  int limit(Cost bare) {
    return bare.requests + CONSTANT + PER_UPLOAD * uploads + PER_DIRECTORY * directories;
  }

  String beside(Cost bare) {
    return "%d requests, bare %d; %d calls".formatted(requests, bare.requests, calls)
        + (isWithin(bare) ? "" : "; %d uploads, %d directories".formatted(uploads, directories));
  }
}
