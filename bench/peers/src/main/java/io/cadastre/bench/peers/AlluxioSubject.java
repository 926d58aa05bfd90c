package io.cadastre.bench.peers;

import alluxio.AlluxioURI;
import alluxio.ProjectConstants;
import alluxio.client.file.FileSystem;
import alluxio.exception.AlluxioException;
import alluxio.grpc.CreateDirectoryPOptions;
import alluxio.grpc.CreateFilePOptions;
import alluxio.grpc.ListStatusPOptions;
import alluxio.grpc.MountPOptions;
import alluxio.grpc.SetAttributePOptions;
import alluxio.grpc.WritePType;
import alluxio.security.authorization.Mode;
import io.cadastre.bench.compare.Lake;
import io.cadastre.bench.compare.Load;
import io.cadastre.bench.compare.Plan;
import io.cadastre.bench.compare.Request;
import io.cadastre.bench.compare.Subject;
import io.cadastre.bench.compare.Workload;
import io.cadastre.bench.compare.Workload.Place;
import io.cadastre.bench.load.LoadResult;
import java.io.IOException;
import java.util.List;

/** Alluxio's masters, and its Java client. */
public final class AlluxioSubject implements Subject {
  private static final CreateFilePOptions UNPERSISTED_FILE =
      CreateFilePOptions.newBuilder().setWriteType(WritePType.MUST_CACHE).build();
  private static final CreateDirectoryPOptions UNPERSISTED_DIRECTORY =
      CreateDirectoryPOptions.newBuilder().setWriteType(WritePType.MUST_CACHE).build();

  private AlluxioMasters masters;
  private FileSystem client;

  @Override
  public String name() {
    return "Alluxio " + ProjectConstants.VERSION;
  }

  @Override
  public List<String> notes() {
    return List.of(
        "Its client is synchronous, so each caller is a thread. It fsyncs its journal. Permission checks and the audit log are off.",
        "Changes outside mounts are not persisted to a store (`MUST_CACHE`). A create takes two calls, where Cadastre needs one.",
        "No worker runs, so it cannot write files to a mount. Its masters do not serve file system calls over HTTP.");
  }

  @Override
  public boolean supports(Workload workload) {
    return workload.client() == Workload.Client.JAVA
        && switch (workload.place()) {
          case OUTSIDE_MOUNTS -> workload.kind() != Request.Kind.STAT;
          case READ_ONLY_MOUNT -> true;
          case WRITABLE_MOUNT -> false;
        };
  }

  @Override
  public void start(Plan plan) throws Exception {
    masters = new AlluxioMasters(plan.servers(), plan.basePort(), Servers.COUNT);
    masters.start();
    client = FileSystem.Factory.create(masters.clientConfiguration());
    AlluxioURI root = new AlluxioURI(Place.READ_ONLY_MOUNT.root());
    AlluxioURI store = new AlluxioURI(plan.lakeStore().toString());
    client.mount(root, store, MountPOptions.newBuilder().setReadOnly(true).build());
    client.loadMetadata(root, ListStatusPOptions.newBuilder().setRecursive(true).build());
  }

  @Override
  public List<Long> pids() throws IOException {
    return masters.pids();
  }

  @Override
  public LoadResult send(Workload workload, Load load) throws InterruptedException {
    return load.sendFromThreads(this::call);
  }

  private void call(Request request) throws IOException, AlluxioException {
    AlluxioURI path = new AlluxioURI(request.path());
    switch (request.kind()) {
      case STAT -> client.getStatus(path);
      case ABSENT -> request.check(!client.exists(path));
      case LIST -> request.check(client.listStatus(path).size() == Lake.FILES_PER_PARTITION);
      case CREATE -> client.createFile(path, UNPERSISTED_FILE).close();
      case MKDIR -> client.createDirectory(path, UNPERSISTED_DIRECTORY);
      case SETATTR ->
          client.setAttribute(
              path,
              SetAttributePOptions.newBuilder()
                  .setMode(new Mode((short) request.mode()).toProto())
                  .build());
      case RENAME -> client.rename(path, new AlluxioURI(request.destination()));
      case DELETE -> client.delete(path);
    }
  }

  @Override
  public void disconnect() throws IOException {
    client.close();
  }
}
