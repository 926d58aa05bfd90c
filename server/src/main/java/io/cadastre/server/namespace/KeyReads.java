package io.cadastre.server.namespace;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CheckKey;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyStatus;
import io.cadastre.core.api.proto.ListKeys;
import io.cadastre.core.api.proto.ListedRange;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.NamespaceReads.Call;
import io.cadastre.server.namespace.operation.KeyWrites;
import io.cadastre.server.namespace.replica.ReadNeed;
import io.cadastre.server.namespace.replica.ReadPass;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyFreshness;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.sync.keys.KeyWalk;
import io.cadastre.server.sync.service.KeySyncs;
import io.cadastre.server.transaction.KeyHistory.Servable;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.ReadOnlyGate;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Serves the reads of a bucket's keys. Thread-safe. */
final class KeyReads {
  /** A page waits for the syncs of at most this many levels of directories. */
  private static final int MAX_ROUNDS = 3;

  /** File systems such as s3a request this many keys to learn whether a directory exists. */
  private static final int MAX_PROBE_KEYS = 2;

  private final LeadershipSource leaderships;
  private final NamespaceReads reads;
  private final PathResolver resolver;
  private final KeySyncs syncs;
  private final Executor scans;

  KeyReads(
      LeadershipSource leaderships,
      NamespaceReads reads,
      PathResolver resolver,
      KeySyncs syncs,
      Executor scans) {
    this.leaderships = leaderships;
    this.reads = reads;
    this.resolver = resolver;
    this.syncs = syncs;
    this.scans = scans;
  }

  CompletableFuture<CallResponse.Builder> check(Call call) {
    return reads.read(
        NamespaceReads.ofState(call),
        (view, pass) -> CallResponse.newBuilder().setKey(check(call, view, pass)));
  }

  private KeyStatus.Builder check(Call call, AppliedView view, ReadPass pass) {
    CheckKey request = call.request().getCheckKey();
    KeyAccess access = new KeyAccess(view, resolver, call.caller());
    MountPoint mount = KeyPath.mountOf(view, request.getMount());
    List<KeyPath> places = KeyPath.of(view, mount, request.getKey());
    KeyStatus.Builder status = KeyStatus.newBuilder();
    if (request.getWrite()) {
      ReadOnlyGate.check(view);
      KeyWrites.checkWritable(view, mount);
      places.forEach(access::checkWrite);
      return status;
    }
    Optional<Resolution> file = places.stream().map(access::checkRead).toList().get(0);
    long nowMillis = pass.nowMillis(view);
    KeyFreshness freshness =
        syncs.freshness(pass.leadership(), access, request.getSync(), nowMillis);
    if (file.isEmpty()) {
      return status;
    }
    Servable servable = freshness.servable(mount, file.get(), syncs.isStale(mount));
    if (pass.leadership() != null && !WriteLeases.isHeld(view, file.get().path())) {
      pass.leadership()
          .keys()
          .shown(call.caller().user(), file.get(), servable, nowMillis)
          .ifPresent(shown ->
              status.getShownBuilder().setSize(shown.size()).setAgeMillis(shown.age().toMillis()));
    }
    if (servable == Servable.NOW) {
      InodeBody body = file.get().body();
      status.setEntry(
          KeyWalk.entry(
              request.getKey(),
              body.getSize(),
              body.getFingerprint(),
              InodeRow.mtimeMillis(file.get().row())));
    }
    return status;
  }

  CompletableFuture<CallResponse.Builder> list(Call call) {
    ListKeys request = call.request().getListKeys();
    if (Integer.toUnsignedLong(request.getLimit()) > KeyLimits.MAX_KEYS) {
      throw MetadataException.invalid("limit", "must be from 0 to " + KeyLimits.MAX_KEYS);
    }
    KeyPath.checkLength("prefix", request.getPrefix());
    KeyPath.checkLength("after", request.getAfter());
    if (request.hasListed()) {
      return CompletableFuture.supplyAsync(
              () ->
                  reads.read(NamespaceReads.ofState(call), (view, pass) -> checkListed(call, view)),
              call.caller().share().on(scans))
          .thenCompose(Function.identity());
    }
    PageRead page = new PageRead(call, leaderships.require());
    return page.attempt().thenApply(page::count);
  }

  private CallResponse.Builder checkListed(Call call, AppliedView view) {
    ListKeys request = call.request().getListKeys();
    KeyAccess access = new KeyAccess(view, resolver, call.caller());
    List<KeyPath> places =
        KeyPath.of(view, KeyPath.mountOf(view, request.getMount()), request.getPrefix());
    ListedRange range = request.getListed();
    access.checkRange(places.get(0), request.getAfter(), range.hasLast() ? range.getLast() : null);
    places.stream().skip(1).forEach(normalized -> access.checkRange(normalized, "", null));
    return CallResponse.newBuilder().setKeys(page(KeyPage.Outcome.REQUEST));
  }

  private static KeyPage.Builder page(KeyPage.Outcome outcome) {
    return KeyPage.newBuilder().setOutcome(outcome);
  }

  /** The attempts to serve one page, with the syncs between them. Used by one thread at a time. */
  private final class PageRead {
    private final Call call;
    private final ListKeys request;
    private final Leadership leadership;
    private final Set<NamespacePath> compared = new HashSet<>();
    private MountPoint mount;
    private int rounds;
    private boolean rechecked;

    // What the last attempt lacked: listings, or else the lookup of the prefix's directory, or
    // null.
    private List<KeyFreshness.Due> due = List.of();
    private ReadNeed lookup;

    PageRead(Call call, Leadership leadership) {
      this.call = call;
      this.request = call.request().getListKeys();
      this.leadership = leadership;
    }

    CompletableFuture<CallResponse.Builder> attempt() {
      return reads
          .read(NamespaceReads.ofState(call), (view, pass) -> read(view, false))
          .thenCompose(this::next);
    }

    /** A served page saves exactly one request, and a forwarded one none. */
    CallResponse.Builder count(CallResponse.Builder response) {
      if (response.getKeys().getOutcome() == KeyPage.Outcome.SERVED) {
        reads.counted().listing(mount, 1);
      }
      return response;
    }

    private CompletableFuture<CallResponse.Builder> next(CallResponse.Builder response) {
      if (lookup != null) {
        return lookUp(response);
      }
      if (!due.isEmpty() && !rechecked) {
        // A mark that was applied during the attempt was in neither its view nor the buffer.
        rechecked = true;
        return attempt();
      }
      rechecked = false;
      if (!compared.addAll(due.stream().map(KeyFreshness.Due::path).toList())) {
        return CompletableFuture.completedFuture(response);
      }
      User user = call.caller().share();
      CompletableFuture<Boolean> synced =
          syncs.compare(leadership, user, due, request.getDelimiter().isEmpty());
      if (++rounds > MAX_ROUNDS || response.getKeys().getOutcome() != KeyPage.Outcome.DUE) {
        return CompletableFuture.completedFuture(response);
      }
      return synced.thenComposeAsync(
          again -> again ? attempt() : CompletableFuture.completedFuture(response), user.on(scans));
    }

    /** If the store fails, the caller gets the store's own error when it forwards the request. */
    private CompletableFuture<CallResponse.Builder> lookUp(CallResponse.Builder forwarded) {
      return reads
          .read(lookup, (view, pass) -> pass.staleReason().isEmpty() ? read(view, true) : forwarded)
          .thenCompose(response ->
              lookup == null ? next(response) : CompletableFuture.completedFuture(response));
    }

    /**
     * @param lookedUp whether the view shows the prefix's directory if the store has it
     */
    private CallResponse.Builder read(AppliedView view, boolean lookedUp) {
      due = List.of();
      lookup = null;
      KeyAccess access = new KeyAccess(view, resolver, call.caller());
      mount = KeyPath.mountOf(view, request.getMount());
      List<KeyPath> places = KeyPath.of(view, mount, request.getPrefix());
      List<Optional<Resolution>> tops = places.stream().map(access::checkList).toList();
      if (!isProbe() && !request.hasAfter() && places.get(0).rest().isEmpty()) {
        boolean recursive = request.getDelimiter().isEmpty();
        tops.get(0)
            .ifPresent(top -> leadership.keys().began(call.caller().user(), top.id(), recursive));
      }
      KeyPage.Builder page =
          obstacle(view, places.get(0))
              .map(KeyReads::page)
              .orElseGet(() -> walk(access, places.get(0), tops.get(0), lookedUp));
      if (page.getOutcome() != KeyPage.Outcome.SERVED && !request.getDelimiter().equals("/")) {
        page.setCheckRange(
            access.mayReachHidden()
                || tops.stream()
                    .flatMap(Optional::stream)
                    .anyMatch(top -> access.mayBeClosedBelow(top.id())));
      }
      return CallResponse.newBuilder().setKeys(page);
    }

    private boolean isProbe() {
      return request.getLimit() <= MAX_PROBE_KEYS;
    }

    private Optional<KeyPage.Outcome> obstacle(AppliedView view, KeyPath prefix) {
      if (!KeyWalk.supports(request) || prefix.rest().contains("/")) {
        return Optional.of(KeyPage.Outcome.REQUEST);
      }
      if (NameStates.of(prefix.mount())
          .excludes(prefix.directory().relativeTo(prefix.mount().path()))) {
        return Optional.of(KeyPage.Outcome.INEXACT);
      }
      if (WriteLeases.isHeldBelow(view, prefix.directory()) || isBeingChanged(prefix.directory())) {
        return Optional.of(KeyPage.Outcome.WRITING);
      }
      // No sync could make such a page servable, so it would only add to the forwarded request.
      boolean neverFresh =
          syncs.isStale(prefix.mount())
              || syncs.isExact(view, prefix.directory(), request.getSync());
      return neverFresh ? Optional.of(KeyPage.Outcome.DUE) : Optional.empty();
    }

    /** Whether a change that runs in steps, or whose outcome is unknown, overlaps a subtree. */
    private boolean isBeingChanged(NamespacePath top) {
      return leadership.intents().open() > 0
          && leadership.intents().unsettled().stream()
              .anyMatch(
                  open -> OpenIntents.locks(open.intent()).excludes(LockRequest.forWrite(top)));
    }

    private KeyPage.Builder walk(
        KeyAccess access, KeyPath prefix, Optional<Resolution> top, boolean lookedUp) {
      KeyFreshness freshness =
          syncs.freshness(leadership, access, request.getSync(), leadership.clock().millis());
      if (top.isPresent()) {
        KeyWalk walk = new KeyWalk(access, freshness, request);
        KeyPage.Builder page = walk.run(prefix, top.get());
        due = walk.due();
        if (page.getOutcome() == KeyPage.Outcome.SERVED && !isProbe()) {
          walk.addTo(leadership.keys(), call.caller().user());
        }
        return page;
      }
      Resolution file = access.resolve(prefix.directory());
      if (file.exists() && file.body().getIncomplete()) {
        return page(KeyPage.Outcome.WRITING);
      }
      if (lookedUp) {
        return page(KeyPage.Outcome.SERVED);
      }
      lookup =
          freshness
              .lookup(prefix.directory())
              .map(options -> options.toBuilder().setAllowStale(true).build())
              .map(
                  options -> NamespaceReads.need(call, prefix.directory(), SyncDepth.SELF, options))
              .orElse(null);
      return page(KeyPage.Outcome.DUE);
    }
  }
}
