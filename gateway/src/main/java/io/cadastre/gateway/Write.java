package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyLease;
import io.cadastre.core.bucket.SigV4;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one write to the store. It holds back the end of the request until the body is verified and
 * the keys have a write lease. A refused or cut body therefore changes nothing, and a slow upload
 * holds no lease. If the store's outcome is unknown, the lease stays until it expires.
 */
final class Write {
  private static final Logger LOG = LoggerFactory.getLogger(Write.class);
  private static final long RENEW_MILLIS = KeyLease.TTL.toMillis() / 3;

  private final S3Call call;
  private final Exchange exchange;
  private final List<Target> targets;
  private final boolean versions;
  private final Optional<DocumentEdit> edit;
  private final List<KeyLease> leases = new ArrayList<>();
  private StoreRequest request;
  private byte[] heldBack = new byte[0];

  /**
   * @param versions whether the call deletes versions, which can bring a key back
   */
  Write(
      Store store,
      S3Call call,
      List<Target> targets,
      boolean versions,
      Optional<DocumentEdit> edit) {
    this.versions = versions;
    this.edit = edit;
    this.call = call;
    this.exchange = call.exchange();
    this.targets = targets;
    this.request = store.forward(call, targets.get(0).mount());
  }

  /** Sends a body that is in memory. */
  CompletableFuture<Void> send(byte[] body) {
    HttpHeaders headers = call.forwarded().remove("content-md5");
    headers.set("content-length", body.length).set(SigV4.PAYLOAD_HEADER, SigV4.hash(body));
    if (call.operation().sendsDocument()) {
      List.copyOf(headers.names()).stream()
          .filter(name -> name.contains("-checksum-"))
          .forEach(headers::remove);
      headers.set("content-md5", Checksums.base64(Checksums.digest("md5").digest(body)));
    }
    return commit(body);
  }

  /**
   * Carries out a DeleteObjects with one DeleteObject for each key, the contents of a directory
   * first. A server error ends it, because that delete may still arrive.
   */
  CompletableFuture<Void> deleteEach(List<Xml> objects, boolean quiet) {
    Iterator<Xml> rest =
        objects.stream()
            .sorted(Comparator.comparing((Xml object) -> object.text("Key")).reversed())
            .iterator();
    Xml result = new Xml("DeleteResult");
    return beginLeases()
        .thenCompose(leased ->
            Async.repeat(
                () -> delete(rest.next(), quiet, result).thenApply(done -> rest.hasNext())))
        .thenCompose(deleted -> endLeases())
        .thenCompose(ended -> exchange.respond(result));
  }

  private CompletableFuture<Void> delete(Xml object, boolean quiet, Xml result) {
    String key = object.text("Key");
    S3Call one = call.asOther(HttpMethod.DELETE, key);
    object.children("ETag").forEach(etag -> one.forwarded().set("if-match", object.text("ETag")));
    Map<String, String> query = new HashMap<>(Map.of("versionId", object.text("VersionId")));
    query.values().removeIf(String::isEmpty);
    request = request.next(one, query);
    return request
        .finish()
        .thenCompose(response -> request.readAll().thenApply(body -> response.status()))
        .thenAccept(status -> {
          if (!request.isSettled()) {
            throw S3Error.unavailable("The store could not delete " + key + ": " + status);
          }
          if (status.code() >= 300) {
            result.add(
                new Xml("Error")
                    .add("Key", key)
                    .add("Code", status.code() == 403 ? "AccessDenied" : "InvalidRequest")
                    .add("Message", "The store responded with " + status));
          } else if (!quiet) {
            result.add(new Xml("Deleted").add("Key", key));
          }
        });
  }

  /** Streams the client's body. */
  CompletableFuture<Void> stream() {
    Payload payload = call.payload();
    call.forwarded()
        .set("content-length", payload.length())
        .set(SigV4.PAYLOAD_HEADER, payload.hash());
    Optional<ChunkEncoder> chunks =
        payload.trailer().map(name -> new ChunkEncoder(payload.length(), name));
    chunks.ifPresent(encoder -> encoder.describe(call.forwarded()));
    return Async.repeat(() ->
            call.read()
                .thenCompose(
                    piece -> holdBack(chunks.map(encoder -> encoder.encode(piece)).orElse(piece)))
                .thenApply(sent -> !exchange.isBodyRead() && !request.isInterrupted()))
        .thenCompose(streamed ->
            request.isInterrupted()
                ? relayRefusal()
                : commit(
                    heldBack,
                    chunks
                        .map(encoder -> encoder.end(payload.trailerValue()))
                        .orElse(new byte[0])));
  }

  /** Keeps this piece, and sends the previous one. */
  private CompletableFuture<Void> holdBack(byte[] piece) {
    if (piece.length == 0) {
      return Async.done();
    }
    byte[] previous = heldBack;
    heldBack = piece;
    return previous.length == 0 ? Async.done() : request.write(previous);
  }

  private CompletableFuture<Void> relayRefusal() {
    return request
        .response()
        .thenCompose(response -> {
          if (response.status().code() < 300) {
            throw S3Error.unavailable("The store reported success before it had the whole body");
          }
          return request.relay();
        });
  }

  private CompletableFuture<Void> commit(byte[]... rest) {
    return (call.operation().changesKeys() ? beginLeases() : Async.done())
        .thenCompose(leased -> request.finish(rest))
        .thenCompose(response -> request.relay(this::endLeases, edit));
  }

  private CompletableFuture<Void> beginLeases() {
    Future<?> renewals =
        exchange
            .loop()
            .scheduleAtFixedRate(
                this::renewLeases, RENEW_MILLIS, RENEW_MILLIS, TimeUnit.MILLISECONDS);
    exchange.atEnd(() -> {
      renewals.cancel(false);
      endLeases();
    });
    return Async.all(
        targets.stream().collect(Collectors.groupingBy(Target::mount)).values().stream()
            .map(this::beginLease));
  }

  private CompletableFuture<Void> beginLease(List<Target> ofOneMount) {
    BucketKeys cluster = ofOneMount.get(0).cluster();
    List<String> keys = ofOneMount.stream().map(Target::relative).distinct().toList();
    return exchange
        .onLoop(call.operation().deletes() ? cluster.beginDelete(keys) : cluster.beginWrite(keys))
        .thenAccept(leases::add)
        .thenCompose(leased ->
            versions
                ? exchange.onLoop(cluster.beginWrite(keys)).thenAccept(leases::add)
                : Async.done());
  }

  private void renewLeases() {
    exchange
        .onLoop(Async.all(leases.stream().map(KeyLease::renew)))
        .whenComplete((renewed, failure) -> {
          if (failure != null && !leases.isEmpty()) {
            LOG.warn(
                "Aborting a write whose lease cannot be renewed, request={}",
                exchange.log().id,
                failure);
            request.abort();
          }
        });
  }

  /** A failure does not fail the write, because the expiry of a lease has the same effect. */
  private CompletableFuture<Void> endLeases() {
    CompletableFuture<Void> ended =
        request.isSettled() ? Async.all(leases.stream().map(KeyLease::end)) : Async.done();
    leases.clear();
    return exchange.onLoop(ended.exceptionally(failure -> null));
  }
}
