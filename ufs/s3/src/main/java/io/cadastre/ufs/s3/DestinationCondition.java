package io.cadastre.ufs.s3;

import java.util.function.Supplier;

/** The condition on the destination of a copy, for one type of request. Thread-safe. */
final class DestinationCondition {
  private final EndpointFeature ifNoneMatch;
  private final EndpointFeature ifMatch;

  /** Sends the request with these headers, each of which may be null. */
  interface Request {
    String send(String ifNoneMatch, String ifMatch);
  }

  DestinationCondition(S3Options options) {
    this.ifNoneMatch = new EndpointFeature(options.conditions() != S3Options.Conditions.OFF);
    this.ifMatch = new EndpointFeature(options.conditionsHold());
  }

  String send(Copy copy, Request request) {
    Supplier<String> unconditional = () -> request.send(null, null);
    return copy.replaced() == null
        ? ifNoneMatch.use(() -> request.send("*", null), unconditional)
        : ifMatch.use(() -> request.send(null, copy.replaced().condition()), unconditional);
  }
}
