package io.cadastre.server.api.rpc;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AnnounceRequest;
import io.cadastre.core.api.proto.AnnounceResult;
import io.cadastre.core.api.proto.EpochServiceGrpc;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.cluster.quorum.epoch.EpochWatch;
import io.grpc.stub.StreamObserver;

/** Passes announcements to {@link EpochWatch}. Runs on the event loop. */
public final class EpochGrpcService extends EpochServiceGrpc.EpochServiceImplBase {
  private final EpochWatch watch;

  public EpochGrpcService(EpochWatch watch) {
    this.watch = watch;
  }

  @Override
  public void announce(AnnounceRequest request, StreamObserver<AnnounceResult> observer) {
    try {
      watch.announced(HostPort.parse(request.getAddress()));
    } catch (IllegalArgumentException e) {
      observer.onError(StatusMapper.toStatus(MetadataException.invalid("address", e.getMessage())));
      return;
    }
    observer.onNext(AnnounceResult.getDefaultInstance());
    observer.onCompleted();
  }
}
