package io.cadastre.server.api.top;

import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelCallResult;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's members, readers included. Thread-safe. A call ends within a few seconds; if it
 * fails, it does so with a MetadataException.
 */
public interface TopPeers {
  /** The Raft group. */
  String groupId();

  /** The members' names, including this master's if it is a member. */
  List<String> names();

  CompletableFuture<TopReport> top(String name, TopRequest request);

  CompletableFuture<CancelCallResult> cancel(String name, CancelCallRequest request);
}
