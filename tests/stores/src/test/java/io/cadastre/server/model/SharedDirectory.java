package io.cadastre.server.model;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.KeyLease;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.AbortUpload;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.Rename;
import io.cadastre.core.api.proto.SetAttributes;
import io.cadastre.core.api.proto.UpdateMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.s3.MemoryBucket;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets Bob send random calls in a writable directory of a bucket that holds Alice's files. Each
 * object has its own size, which identifies its bytes also after a rename. Once the gateway has
 * denied Bob an object, none of Bob's calls may open it.
 */
final class SharedDirectory {
  private static final int STEPS = 45;
  private static final String ALICE = "alice";
  private static final String BOB = "bob";
  private static final List<String> FILES = List.of("s/a", "s/b", "s/p/a");
  private static final List<String> PATHS = List.of("s/a", "s/b", "s/p/a", "s/p", "s/q");

  private final World world;
  private final Dice dice;
  private final MemoryBucket bucket;
  private final String prefix;
  private final BucketKeys bobsKeys;

  /** The sizes of the objects that others have written, and of those that were denied to Bob. */
  private final Set<Long> foreign = new HashSet<>();

  private final Set<Long> closed = new HashSet<>();
  private int writes;
  private boolean excludes;

  SharedDirectory(World world, Dice dice, MemoryBucket bucket, String prefix) {
    this.world = world;
    this.dice = dice;
    this.bucket = bucket;
    this.prefix = prefix;
    this.bobsKeys =
        world
            .client
            .withCaller(new CallerIdentity(BOB, List.of()))
            .keys(world.client.listMounts().value().getMounts(0));
  }

  void run() {
    FILES.forEach(this::writeForeign);
    world.client.setAttributes(
        at("s"), AttributeChanges.NONE.owner(ALICE).mode(dice.oneOf(0777, 0777, 01777, 0733)));
    FILES.stream().filter(file -> dice.chance(60)).forEach(file -> makePrivate(file, 0600));
    if (dice.chance(50)) {
      makePrivate("s/p", dice.oneOf(0700, 0777));
    }
    for (int step = 0; step < STEPS; step++) {
      checkObjects();
      switch (dice.below(17)) {
        case 0 -> rewriteClosed();
        case 16 -> backfillPrivate();
        case 1 -> toggleExclusion();
        case 2, 3 -> sync();
        default -> actAsBob(dice.from(PATHS));
      }
    }
    sync();
    checkObjects();
    uploadBesideListing();
    uploadPrivately("s/private");
    writeForeign("s/public");
    sync();
    if (dice.chance(50)) {
      world.client.setAttributes(at("s/public"), AttributeChanges.NONE.owner(BOB));
    }
    uploadPrivately("s/public");
  }

  /** Bob tries to claim a name before and while Alice uploads a private file to it. She dies. */
  private void uploadPrivately(String key) {
    claimAsBob(at(key));
    CreateFile.Builder create = CreateFile.newBuilder().setPath(at(key)).setOverwrite(true);
    boolean begun = call(ALICE, CallRequest.newBuilder().setCreateFile(create.setMode(0600)));
    if (!begun && isClosedToAlice(key)) {
      return;
    }
    world.invariants.check(Invariant.WRITERS, begun, "alice cannot begin the upload");
    claimAsBob(at(key));
    writeForeign(key);
    closed.add((long) writes);
    claimAsBob(at(key));
    checkObjects();
    switch (dice.below(3)) {
      case 0 -> sync();
      case 1 ->
          call(
              ALICE,
              CallRequest.newBuilder().setAbortUpload(AbortUpload.newBuilder().setPath(at(key))));
      default ->
          call(
              BOB,
              CallRequest.newBuilder()
                  .setRename(Rename.newBuilder().setSource(at(key)).setDestination(at(key + "2"))));
    }
    checkObjects();
  }

  private boolean isClosedToAlice(String key) {
    FileStatus file = world.client.getStatus(at(key)).value();
    return !file.getOwner().equals(ALICE) && (file.getMode() & 04) == 0;
  }

  private void claimAsBob(String path) {
    if (dice.chance(50)) {
      call(BOB, CallRequest.newBuilder().setBeginUploads(FilePaths.newBuilder().addPaths(path)));
    }
    if (dice.chance(50)) {
      CompleteFile.Builder complete = CompleteFile.newBuilder().setPath(path).setOverwrite(true);
      call(BOB, CallRequest.newBuilder().setCompleteFile(complete.setMode(0644)));
    }
  }

  private static String at(String path) {
    return PartsRun.MOUNT + "/" + path;
  }

  private void write(String key) {
    bucket.write(prefix + key, new byte[++writes]);
  }

  private void writeForeign(String key) {
    write(key);
    foreign.add((long) writes);
  }

  private void makePrivate(String path, int mode) {
    world.history.note("give " + path + " to alice, with mode " + Integer.toOctalString(mode));
    world.client.setAttributes(at(path), AttributeChanges.NONE.owner(ALICE).mode(mode));
  }

  private void checkObjects() {
    bucket
        .objects(prefix)
        .forEach((key, object) -> {
          if (foreign.contains(object.size())) {
            boolean denied = isDenied(key.substring(prefix.length()));
            world.invariants.check(
                Invariant.CLOSED, denied || !closed.contains(object.size()), "bob may read " + key);
            if (denied) {
              closed.add(object.size());
            }
          }
        });
  }

  private boolean isDenied(String key) {
    return unlessDenied(bobsKeys.checkRead(key)).isEmpty();
  }

  private static <T> Optional<T> unlessDenied(CompletableFuture<T> call) {
    try {
      return Optional.of(call.join());
    } catch (CompletionException e) {
      MetadataException error = MetadataExceptions.unwrap(e);
      if (error.code().fault() != ErrorCode.Fault.CALLER) {
        throw error;
      }
      return Optional.empty();
    }
  }

  /** Alice's program writes a file again, whose new bytes are as private as the old ones. */
  private void rewriteClosed() {
    String key = dice.from(FILES);
    if (bucket.object(prefix + key).filter(old -> closed.contains(old.size())).isPresent()) {
      writeForeign(key);
      closed.add((long) writes);
    }
  }

  /**
   * Alice's program deletes her private files, or all of the mount, and writes them again after a
   * sync. The new bytes are as private as the old ones.
   */
  private void backfillPrivate() {
    List<String> keys = FILES.stream().filter(this::isPrivateFile).toList();
    world.history.note("backfill " + keys);
    keys.forEach(key -> bucket.remove(prefix + key));
    if (dice.chance(30)) {
      List.copyOf(bucket.objects(prefix).keySet()).forEach(bucket::remove);
    }
    sync();
    for (String key : keys) {
      writeForeign(key);
      closed.add((long) writes);
    }
  }

  /** Whether an object is closed to Bob by the mode of its own entry. */
  private boolean isPrivateFile(String key) {
    if (bucket.object(prefix + key).filter(old -> closed.contains(old.size())).isEmpty()) {
      return false;
    }
    ReadOptions known = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER).withSyncIntervalMillis(-1);
    try {
      FileStatus entry = world.client.getStatus(at(key), known).value();
      return entry.getKind() == InodeKind.FILE && !entry.getIncomplete() && entry.getMode() == 0600;
    } catch (MetadataException e) {
      if (e.code().fault() != ErrorCode.Fault.CALLER) {
        throw e;
      }
      return false;
    }
  }

  private void toggleExclusion() {
    UpdateMount.Builder update = UpdateMount.newBuilder().setPath(PartsRun.MOUNT);
    if (excludes) {
      update.addRemoveOptions("exclude");
    } else {
      update.addSetOptionsBuilder().setName("exclude").setValue(dice.oneOf("a", "p"));
    }
    excludes = !excludes;
    call(Namespace.USER, CallRequest.newBuilder().setUpdateMount(update));
  }

  private void sync() {
    world.history.note("sync");
    world.client.loadMetadata(
        PartsRun.MOUNT, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  private void actAsBob(String key) {
    String path = at(key);
    CallRequest.Builder request = CallRequest.newBuilder();
    CreateFile.Builder create = CreateFile.newBuilder().setPath(path).setParents(true);
    CompleteFile.Builder complete = CompleteFile.newBuilder().setPath(path);
    Delete.Builder delete = Delete.newBuilder().setPath(path).setRecursive(true);
    FilePaths.Builder batch = FilePaths.newBuilder().addPaths(path);
    switch (dice.below(14)) {
      case 0 -> request.setCreateFile(create.setOverwrite(dice.chance(70)));
      case 1 -> request.setBeginUploads(batch);
      case 2, 3 -> request.setCompleteFile(complete.setOverwrite(true).setMode(0644));
      case 4 -> request.setCompleteFile(complete.setOverwrite(dice.chance(70)));
      case 5 -> request.setCommitUploads(batch);
      case 6 -> request.setAbortUpload(AbortUpload.newBuilder().setPath(path));
      case 7, 8 -> request.setDelete(delete.setCadastreOnly(dice.chance(85)));
      case 9 ->
          request.setRename(
              Rename.newBuilder().setSource(path).setDestination(at(dice.from(PATHS))));
      case 10, 11 ->
          request.setSetAttributes(SetAttributes.newBuilder().setPath(path).setMode(0777));
      default -> {
        changeThroughGateway(key + dice.oneOf("/x", "/x", "/", ""));
        return;
      }
    }
    boolean begins = request.hasCreateFile() || request.hasBeginUploads();
    if (call(BOB, request) && begins && dice.chance(25)) {
      write(key);
    }
  }

  private void changeThroughGateway(String key) {
    boolean deletes = bucket.object(prefix + key).isPresent() && dice.chance(70);
    Optional<KeyLease> lease =
        unlessDenied(
            deletes ? bobsKeys.beginDelete(List.of(key)) : bobsKeys.beginWrite(List.of(key)));
    world.history.note("bob leases " + key + ": " + lease.isPresent());
    if (lease.isPresent()) {
      if (deletes) {
        bucket.remove(prefix + key);
      } else {
        bucket.write(prefix + key, new byte[key.endsWith("/") ? 0 : ++writes]);
      }
      lease.get().end().join();
    }
  }

  private void uploadBesideListing() {
    List<String> keys = List.of("s/new1", "s/new2");
    FilePaths.Builder batch = FilePaths.newBuilder();
    keys.forEach(key -> batch.addPaths(at(key)));
    boolean begun = call(BOB, CallRequest.newBuilder().setBeginUploads(batch));
    world.invariants.check(Invariant.WRITERS, begun, "bob cannot begin the uploads");
    keys.forEach(this::write);
    sync();
    boolean committed = call(BOB, CallRequest.newBuilder().setCommitUploads(batch));
    for (String key : keys) {
      String owner = world.client.getStatus(at(key)).value().getOwner();
      world.invariants.check(
          Invariant.WRITERS, committed && owner.equals(BOB), key + " belongs to " + owner);
    }
  }

  private boolean call(String user, CallRequest.Builder request) {
    String text = user + ": " + request.toString().replaceAll("\\s+", " ");
    OwnCalls.Answer answer =
        world.own.settle(
            world.own.identified(request).toBuilder()
                .setCaller(Caller.newBuilder().setUser(user))
                .build());
    world.history.note(text + answer.text());
    world.invariants.check(
        Invariant.ANSWERS,
        answer.refusal().filter(code -> code.fault() == ErrorCode.Fault.BUG).isEmpty(),
        text + answer.text());
    return answer.refusal().isEmpty();
  }
}
