package io.cadastre.checks.soak;

import io.cadastre.checks.driver.AbandonedListings;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.block.Frames;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Clients that request large listings, and stop reading when the response begins. For one thread.
 */
final class StalledClients {
  static final String USER = "stalled";

  private static final int BUFFER_BYTES = 16 << 10;
  private static final String SUCCESS = "HTTP/1.1 200";

  /** Together, their responses exceed the kernel's largest send buffer of 4 MB. */
  private static final int PIPELINED_REQUESTS = 8;

  private final Calls calls;
  private final String rpcAddress;
  private final URI http;
  private final BucketClient gateway;
  private final List<Socket> sockets = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  StalledClients(Calls calls, String rpcAddress, String httpAddress, URI gateway) {
    this.calls = calls;
    this.rpcAddress = rpcAddress;
    this.http = URI.create("http://" + httpAddress);
    this.gateway = new BucketClient(calls, gateway, USER);
  }

  /** Stalls this many clients of each kind. */
  void open(int count) {
    String listing =
        "GET /v1/list?path=/%s HTTP/1.1\r\nHost: %s\r\nCadastre-User: %s\r\n\r\n"
            .formatted(Lake.LARGE, http.getAuthority(), USER);
    for (int i = 0; i < count; i++) {
      calls.get(() -> stall(http, listing));
      calls.get(() -> stall(gateway.endpoint(), gateway.listRequest(Lake.LARGE + "/")));
      calls.get(this::stallOverGrpc);
    }
  }

  private Socket stall(URI server, String request) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(BUFFER_BYTES);
    socket.setSoTimeout((int) Calls.HANG.toMillis());
    socket.connect(new InetSocketAddress(server.getHost(), server.getPort()));
    socket
        .getOutputStream()
        .write(request.repeat(PIPELINED_REQUESTS).getBytes(StandardCharsets.US_ASCII));
    String status =
        new String(socket.getInputStream().readNBytes(SUCCESS.length()), StandardCharsets.US_ASCII);
    if (!status.equals(SUCCESS)) {
      socket.close();
      throw new IOException(server + " refused a listing: " + status);
    }
    return socket;
  }

  /** Leaves a stream and a unary call unread. */
  private ManagedChannel stallOverGrpc()
      throws IOException, InterruptedException, TimeoutException {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(rpcAddress)
            .usePlaintext()
            .flowControlWindow(BUFFER_BYTES)
            .build();
    channels.add(channel);
    Caller caller = Caller.newBuilder().setUser(USER).build();
    String path = "/" + Lake.LARGE;
    ListRequest list =
        ListRequest.newBuilder()
            .setBlockVersion(Frames.VERSION)
            .setPath(path)
            .setCaller(caller)
            .build();
    CallRequest stat =
        CallRequest.newBuilder()
            .setGetStatus(GetStatus.newBuilder().setPath(path))
            .setCaller(caller)
            .build();
    try {
      AbandonedListings.abandon(channel, MetadataServiceGrpc.getListMethod(), list)
          .get(Calls.HANG.toSeconds(), TimeUnit.SECONDS);
      AbandonedListings.abandon(channel, MetadataServiceGrpc.getCallMethod(), stat)
          .get(Calls.HANG.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      channel.shutdownNow();
      throw new IOException(e);
    }
    return channel;
  }

  /** Disconnects all clients, with their responses unread. */
  void disconnect() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    channels.clear();
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }
}
