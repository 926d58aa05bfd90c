package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.function.Supplier;

/** Reports each request's duration and outcome to an observer. Adds no lock and no wait. */
public final class ObservedUnderFileSystem extends ForwardingUnderFileSystem {
  private final RequestObserver observer;

  public ObservedUnderFileSystem(UnderFileSystem store, RequestObserver observer) {
    super(store);
    this.observer = observer;
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    long start = System.nanoTime();
    boolean failed = true;
    try {
      T answer = request.get();
      failed = answer instanceof StoreLookup.Unknown;
      return answer;
    } finally {
      observer.ended(operation, System.nanoTime() - start, failed);
    }
  }
}
