package io.cadastre.stores.permissions;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeKind;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Cadastre's side of the comparison: a writable mount, which only the calls load. */
final class Mount implements AutoCloseable {
  private static final String MOUNT_POINT = "/mount";

  private final MetadataClient admin;
  private final Store store;
  private final URI root;
  private final ReadOptions sync;

  Mount(MetadataClient admin, Store store, URI root, long syncIntervalMillis) {
    this.admin = admin;
    this.store = store;
    this.root = root;
    sync = ReadOptions.DEFAULT.withSyncIntervalMillis(syncIntervalMillis);
    Map<String, String> options =
        store.kind() == Store.Kind.HDFS ? Map.of("hdfs.proxy.user", "false") : Map.of();
    admin.mount(
        MOUNT_POINT,
        root.toString(),
        MountOptions.DEFAULT.withWritable(true).withProperties(options));
  }

  /** The name of the file that an overwrite writes first. */
  static String temporary(String path) {
    return path + ".tmp";
  }

  private static String at(String path) {
    return MOUNT_POINT + path.substring(Tree.ROOT.length());
  }

  /** Excludes a name, and syncs the mount so that its entries are gone. */
  void exclude(String name) {
    admin.updateMount(MOUNT_POINT, MountChanges.NONE.withSet(Map.of("exclude", name)));
    admin.count(MOUNT_POINT);
  }

  void excludeNothing() {
    admin.updateMount(MOUNT_POINT, MountChanges.NONE.withRemove(List.of("exclude")));
  }

  Outcome run(Call call) throws IOException {
    MetadataClient client =
        admin
            .withCaller(new CallerIdentity(call.user().name(), call.user().groups()))
            .withReadOptions(sync)
            .withSyncOfChanges(sync);
    try {
      return call.operation().isRead()
          ? new Outcome(Outcome.Verdict.ALLOWED, read(client, call))
          : change(client, call);
    } catch (MetadataException e) {
      return new Outcome(
          verdict(e.code()), e.code() + " " + e.getMessage() + " " + new TreeMap<>(e.context()));
    }
  }

  private static Outcome.Verdict verdict(ErrorCode code) {
    return switch (code) {
      case PERMISSION_DENIED -> Outcome.Verdict.DENIED;
      case NOT_FOUND, ALREADY_EXISTS, NOT_A_DIRECTORY, NOT_A_FILE, NOT_EMPTY, OUT_OF_SYNC ->
          Outcome.Verdict.FAILED;
      default -> Outcome.Verdict.BROKEN;
    };
  }

  private String read(MetadataClient client, Call call) {
    String path = at(call.path());
    if (call.operation() == Operation.COUNT) {
      CountResult count = client.count(path).value();
      return Tree.count(count.getDirectories(), count.getFiles());
    }
    if (call.operation() == Operation.STAT) {
      Entry entry = entry(client.getStatus(path).value());
      return new Tree(new TreeMap<>(Map.of(call.path(), entry))).statuses();
    }
    boolean recursive = call.operation() == Operation.LIST_RECURSIVE;
    SortedMap<String, Entry> entries = new TreeMap<>();
    try (ListStream pages =
        client.list(path, ListOptions.DEFAULT.withRead(sync).withRecursive(recursive))) {
      while (pages.hasNext()) {
        for (FileStatus status : pages.next().entries()) {
          entries.put(listedPath(call.path(), status), entry(status));
        }
      }
    }
    return new Tree(entries).statuses();
  }

  private static String listedPath(String listed, FileStatus status) {
    if (!status.getPath().isEmpty()) {
      return Tree.ROOT + status.getPath().substring(MOUNT_POINT.length());
    }
    String name = "/" + status.getName();
    return listed.endsWith(name) ? listed : listed + name;
  }

  private static Entry entry(FileStatus status) {
    boolean isDirectory = status.getKind() == InodeKind.DIRECTORY;
    String acl =
        InodeAcls.of(status.getAcl()).entries(status.getMode()).stream()
            .map(AclEntry::toString)
            .collect(Collectors.joining(","));
    return new Entry(isDirectory, status.getOwner(), status.getGroup(), status.getMode(), acl, 0);
  }

  private Outcome change(MetadataClient client, Call call) throws IOException {
    String path = at(call.path());
    String argument = call.argument();
    Operation operation = call.operation();
    DeleteOptions recursive = DeleteOptions.DEFAULT.withRecursive(true);
    AttributeChanges none = AttributeChanges.NONE;
    switch (operation) {
      case MKDIR, MKDIRS ->
          client.createDirectory(
              path, new DirectoryOptions(operation == Operation.MKDIRS, call.mode(), Map.of()));
      case CREATE, CREATE_WITH_PARENTS -> {
        return create(client, call);
      }
      case OVERWRITE -> {
        return overwrite(client, call);
      }
      case DELETE -> client.delete(path, DeleteOptions.DEFAULT);
      case DELETE_RECURSIVE -> client.delete(path, recursive);
      case DELETE_UNCHECKED -> client.delete(path, recursive.withUnchecked(true));
      case RENAME, REPLACE -> client.rename(path, at(argument), operation == Operation.REPLACE);
      case CHMOD -> client.setAttributes(path, none.mode(call.mode().getAsInt()));
      case CHOWN -> client.setAttributes(path, none.owner(argument));
      case CHGRP -> client.setAttributes(path, none.group(argument));
      case SET_TIMES -> client.setAttributes(path, none.mtimeMillis(Long.parseLong(argument)));
      default -> throw new IllegalArgumentException(call + " is not a change");
    }
    return Outcome.DONE;
  }

  /** As in the Hadoop and Python clients, the user creates the file in the store. */
  private Outcome create(MetadataClient client, Call call) throws IOException {
    String path = at(call.path());
    boolean parents = call.operation() == Operation.CREATE_WITH_PARENTS;
    boolean overwrite = call.operation() == Operation.OVERWRITE;
    client.createFile(path, new FileOptions(parents, call.mode(), Map.of(), false, overwrite));
    Outcome written = store.run(root, call.with(Operation.CREATE, call.path(), call.argument()));
    if (!written.isAllowed()) {
      admin.delete(path, DeleteOptions.DEFAULT.withCadastreOnly(true));
      return new Outcome(Outcome.Verdict.BROKEN, "the store refused the writer: " + written);
    }
    client.completeFile(path, CompleteOptions.DEFAULT);
    return written;
  }

  /** As in those clients, a temporary file replaces the old one. */
  private Outcome overwrite(MetadataClient client, Call call) throws IOException {
    try {
      return create(client, call);
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
    String temporary = temporary(call.path());
    Outcome written = create(client, call.with(Operation.CREATE, temporary, call.argument()));
    try {
      client.rename(at(temporary), at(call.path()), true);
    } catch (MetadataException e) {
      client.delete(at(temporary), DeleteOptions.DEFAULT);
      throw e;
    }
    return written;
  }

  @Override
  public void close() {
    admin.unmount(MOUNT_POINT);
  }
}
