package io.cadastre.stores.commands;

import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;

/** A master whose requests to the disk and to a bucket pass through a {@link Disturbance}. */
final class Testbed implements AutoCloseable {
  private static final Set<String> DISK_REQUESTS =
      Set.of("status", "createDirectory", "delete", "rename", "replace", "setAttributes");

  final MemoryBucket bucket = new MemoryBucket();
  final MetadataClient client;
  final Shell shell;
  volatile Disturbance disturbance = Disturbance.none();

  private final MemoryS3 server = new MemoryS3(bucket);
  private final TestMaster master;

  Testbed(Path directory) {
    server.between((request, store) ->
        disturbance.apply(
            store,
            () -> MemoryBucket.Answer.error(403, "AccessDenied"),
            () -> MemoryBucket.Answer.error(504, "GatewayTimeout")));
    List<UnderFileSystemFactory> factories =
        ServiceLoader.load(UnderFileSystemFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .map(factory -> factory.schemes().contains("file") ? disturbed(factory) : factory)
            .toList();
    master =
        TestMaster.in(directory.resolve("master"), new UnderFileSystems(factories))
            .withInMemoryJournal()
            .withHttp()
            .start();
    client = master.client();
    shell = new Shell(directory, master.address());
  }

  /** Waits for the calls of an interrupted command, which the master still runs. */
  void awaitCalls() {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Waits.TIMEOUT)
        .until(() ->
            master
                .http("/metrics")
                .lines()
                .anyMatch(line -> line.matches("cadastre_calls_in_progress\\S* 0(\\.0)?")));
  }

  MountOptions bucketOptions() {
    Map<String, String> options = server.options();
    // A mount takes no literal keys, and the bucket checks no signatures.
    options.keySet().removeAll(Set.of("s3.access.key.id", "s3.secret.key"));
    options.putAll(Map.of("s3.anonymous", "true", "s3.conditions", "on"));
    return MountOptions.DEFAULT.withProperties(options);
  }

  private UnderFileSystemFactory disturbed(UnderFileSystemFactory disk) {
    return new UnderFileSystemFactory() {
      @Override
      public Set<String> schemes() {
        return disk.schemes();
      }

      @Override
      public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
        UnderFileSystem store = disk.create(location, settings);
        return (UnderFileSystem)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {UnderFileSystem.class},
                (proxy, method, arguments) ->
                    DISK_REQUESTS.contains(method.getName())
                        ? disturbance.apply(
                            () -> invoke(store, method, arguments),
                            () -> fail(method, UfsException.Kind.DENIED),
                            () -> fail(method, UfsException.Kind.UNKNOWN))
                        : invoke(store, method, arguments));
      }
    };
  }

  private static Object invoke(UnderFileSystem store, Method method, Object[] arguments) {
    try {
      return method.invoke(store, arguments);
    } catch (InvocationTargetException e) {
      throw (RuntimeException) e.getCause();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object fail(Method method, UfsException.Kind kind) {
    UfsException failure = new UfsException(kind, "injected " + kind);
    if (method.getReturnType() == StoreLookup.class) {
      return new StoreLookup.Unknown(failure.getMessage(), failure);
    }
    throw failure;
  }

  @Override
  public void close() {
    master.close();
    server.close();
  }
}
