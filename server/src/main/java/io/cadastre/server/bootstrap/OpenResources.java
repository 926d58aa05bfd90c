package io.cadastre.server.bootstrap;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that a master has opened, which are closed in reverse order. */
final class OpenResources {
  private static final Logger LOG = LoggerFactory.getLogger(OpenResources.class);
  private final Deque<AutoCloseable> stack = new ConcurrentLinkedDeque<>();

  <T extends AutoCloseable> T add(T resource) {
    stack.push(resource);
    return resource;
  }

  /** Closes every resource once. A failure is logged, and does not keep the others open. */
  void close() {
    for (AutoCloseable resource = stack.poll(); resource != null; resource = stack.poll()) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.error("Cannot close a resource of this master", e);
      }
    }
  }
}
