package io.cadastre.stores.differential;

import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** A store, which the test fills and inspects without the clients that it compares. */
interface Store extends AutoCloseable {
  enum Kind {
    LOCAL("file"),
    HDFS("hdfs"),
    S3("s3a");

    private final String scheme;

    Kind(String scheme) {
      this.scheme = scheme;
    }

    String scheme() {
      return scheme;
    }
  }

  Kind kind();

  /** Where the bare calls run. It is another store only if the bare client fails on this one. */
  default Store reference() {
    return this;
  }

  /** Hadoop's settings for the store's own client. */
  Map<String, String> clientSettings();

  Map<String, String> mountOptions();

  /** Writes a tree below a new root, without the attributes that the store does not have. */
  URI create(Tree tree) throws IOException;

  /** Gives an entry another group or an ACL, if the store has those. */
  default void protect(URI root, String path, Scenario.Protection protection) throws IOException {}

  Tree read(URI root) throws IOException;

  void delete(URI root) throws IOException;

  /**
   * Prepares the faults for a call. They depend only on the call, so that a replay repeats them.
   */
  default void beforeCall(Call call) {}

  @Override
  default void close() {}
}
