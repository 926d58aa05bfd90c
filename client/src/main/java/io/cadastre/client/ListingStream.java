package io.cadastre.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.Optional;

/**
 * The stream of a listing. If any master may answer, it comes from the one that has the listing's
 * view, else from one that does not lead, else from the leader. For one thread, which may block.
 */
final class ListingStream extends LeaderStream<ListRequest, ListPage> {
  private final CallEngine engine;
  private final boolean anyMaster;

  /** The name of the master that has the view; empty if none has. */
  private String holder;

  private int refusals;

  /** The master that is asked now, and whether it has sent a page. */
  private Leader source;

  private boolean answered;

  /**
   * @param token after which the listing goes on; empty: it begins
   */
  ListingStream(CallEngine engine, CallSettings settings, ByteString token) {
    super(engine, settings, MetadataServiceGrpc.getListMethod());
    this.engine = engine;
    this.anyMaster = settings.anyMaster(Operation.Answerer.ANY);
    this.holder = holderIn(token);
  }

  /** Whether any master may answer. */
  boolean anyMaster() {
    return anyMaster;
  }

  /** A page was taken from the stream. */
  void delivered(Served served) {
    if (!answered && source != null && source.term() == 0) {
      engine.replicaAnswered();
    }
    answered = true;
    refusals = 0;
    holder = served.node();
  }

  @Override
  Leader find(Duration timeout) {
    answered = false;
    source = anyMaster ? findReplica(timeout) : super.find(timeout);
    return source;
  }

  private Leader findReplica(Duration timeout) {
    Optional<MasterChannel> known = holder.isEmpty() ? Optional.empty() : engine.named(holder);
    if (known.isPresent()) {
      return new Leader(known.get(), 0);
    }
    int refused = refusals;
    // If the leader cannot take it yet, the others may have come back meanwhile.
    refusals = 0;
    Leader master = engine.replica(refused, timeout);
    refusals = refused;
    return master;
  }

  @Override
  void lost(Leader master, MetadataException error) {
    super.lost(master, error);
    if (master.term() == 0) {
      engine.replicaRefused(master.master());
    }
    // One that broke off may still have the view, and is asked for it once more.
    if (!answered) {
      refusals++;
      holder = "";
    }
  }

  @Override
  void verify(Leader silent, long end) {
    if (silent.term() != 0) {
      super.verify(silent, end);
    } else if (engine.ask(silent.master()).join().info().isEmpty()) {
      holder = "";
      throw CallErrors.silent(silent.master(), false);
    }
  }

  private static String holderIn(ByteString token) {
    try {
      return ListToken.parseFrom(token).getNode();
    } catch (InvalidProtocolBufferException e) {
      // The master says what is wrong with it.
      return "";
    }
  }
}
