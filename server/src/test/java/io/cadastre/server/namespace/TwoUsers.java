package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A master, a superuser, alice and bob, and a store in memory whose root everybody may change. */
final class TwoUsers implements AutoCloseable {
  private final String name = "users-" + UUID.randomUUID();
  final MemoryStore store = MemoryStore.named(name);
  private final ManualTimeSource skipped = new ManualTimeSource(0);
  final TestMaster master;
  final MetadataClient admin;
  final MetadataClient alice;
  final MetadataClient bob;

  TwoUsers(Path directory) {
    master =
        TestMaster.in(directory).withInMemoryJournal().withClusterTime(new SkippingTime()).start();
    admin = master.client();
    alice = admin.withCaller(new CallerIdentity("alice", List.of()));
    bob = admin.withCaller(new CallerIdentity("bob", List.of()));
    store.attributes("", null, null, 0777);
  }

  /** Loaded paths of all mounts never expire. */
  void cache() {
    admin.setPolicy("/", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
  }

  private final class SkippingTime implements TimeSource {
    @Override
    public long wallMillis() {
      return System.currentTimeMillis() + skipped.wallMillis();
    }

    @Override
    public long nanoTime() {
      return System.nanoTime() + skipped.nanoTime();
    }
  }

  /** Moves the cluster's time ahead of the clients'. */
  void skip(Duration time) {
    skipped.advance(time);
  }

  /** Mounts the store at `/m`, where all users can list it. */
  void mount() {
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    admin.mount("/m", store.uri(), store.ownership() ? writable : writable.withMode(0755));
  }

  void load() {
    admin.loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), p -> {});
  }

  /** Creates a directory in the store, or changes its attributes. */
  void directory(String storePath, String owner, int mode) {
    store.mkdirs(storePath);
    store.attributes(storePath, owner, "staff", mode);
  }

  static MetadataException failure(ThrowingCallable call) {
    MetadataException error = catchThrowableOfType(MetadataException.class, call);
    assertThat(error).as("the call's error").isNotNull();
    return error;
  }

  /** Checks that a call is denied because of this path. */
  static void assertDenied(ThrowingCallable call, String path) {
    MetadataException error = failure(call);
    assertThat(error.code()).as(error.getMessage()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(error).hasMessageEndingWith(" " + path);
  }

  @Override
  public void close() {
    store.faults().clear();
    master.close();
    MemoryStore.forget(name);
  }
}
