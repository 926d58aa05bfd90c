package io.cadastre.server.simulation.network;

import io.cadastre.server.simulation.scheduler.Replaces;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.local.LocalIoHandler;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * What the project's classes call instead of building gRPC's Netty transport. The builders have no
 * getters, so their fields are read by reflection; an upgrade of gRPC may require new field names.
 */
public final class GrpcCalls {
  private static final String GRPC = "io/grpc/netty/shaded/io/grpc/netty/";
  private static final String NETTY = "io/grpc/netty/shaded/io/netty/channel/";

  private GrpcCalls() {}

  @Replaces(value = "io/grpc/ManagedChannelBuilder", instance = true)
  public static ManagedChannel build(ManagedChannelBuilder<?> builder) {
    return build((NettyChannelBuilder) builder);
  }

  @Replaces(value = GRPC + "NettyChannelBuilder", instance = true)
  public static ManagedChannel build(NettyChannelBuilder builder) {
    Object common = field(builder, "managedChannelImplBuilder");
    String target = (String) field(common, "target");
    int port = Integer.parseInt(target.substring(target.lastIndexOf(':') + 1));
    Object loops = field(builder, "eventLoopGroupPool");
    boolean ownsLoop = loops.getClass().getSimpleName().equals("FixedObjectPool");
    Executor callbacks = ownsLoop ? (Executor) field(loops, "object") : Runnable::run;
    return new SimulatedChannel(port, list(common, "interceptors"), callbacks);
  }

  @Replaces(value = GRPC + "NettyServerBuilder", instance = true)
  public static Server build(NettyServerBuilder builder) {
    Object common = field(builder, "serverImplBuilder");
    List<InetSocketAddress> addresses = list(builder, "listenAddresses");
    Map<?, ?> services = (Map<?, ?>) field(field(common, "registryBuilder"), "services");
    return new SimulatedServer(
        addresses.get(0).getPort(),
        services.values().stream().map(ServerServiceDefinition.class::cast).toList(),
        list(common, "interceptors"),
        list(common, "transportFilters"));
  }

  /** The Java client's event loop must not block in the kernel. */
  @Replaces(NETTY + "epoll/Epoll")
  public static boolean isAvailable() {
    return false;
  }

  /** This event loop blocks by parking, which the scheduler controls. */
  @Replaces(NETTY + "nio/NioIoHandler")
  public static IoHandlerFactory newFactory() {
    return LocalIoHandler.newFactory();
  }

  @SuppressWarnings("unchecked") // The element types are those of gRPC's fields.
  private static <T> List<T> list(Object owner, String name) {
    return (List<T>) field(owner, name);
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("This version of gRPC has changed " + owner.getClass(), e);
    }
  }
}
