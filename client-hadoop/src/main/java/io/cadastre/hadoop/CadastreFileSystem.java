package io.cadastre.hadoop;

import io.cadastre.hadoop.commit.DynamicOverwrite;
import io.cadastre.hadoop.commit.Job;
import io.cadastre.hadoop.config.NamedClusters;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Acls;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.namespace.GlobCandidates;
import io.cadastre.hadoop.namespace.ListedEntry;
import io.cadastre.hadoop.namespace.Listing;
import io.cadastre.hadoop.namespace.Statuses;
import io.cadastre.hadoop.read.Reads;
import io.cadastre.hadoop.stack.Routine;
import io.cadastre.hadoop.stack.RoutineCheck;
import io.cadastre.hadoop.store.BucketSettings;
import io.cadastre.hadoop.store.Mounts;
import io.cadastre.hadoop.store.StoreTokens;
import io.cadastre.hadoop.store.Stores;
import io.cadastre.hadoop.write.ClusterSide;
import io.cadastre.hadoop.write.Copies;
import io.cadastre.hadoop.write.ForFiles;
import io.cadastre.hadoop.write.NewFile;
import io.cadastre.hadoop.write.Transfer;
import io.cadastre.hadoop.write.Transfer.End;
import io.cadastre.hadoop.write.Transfer.Kind;
import io.cadastre.hadoop.write.Writes;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsServerDefaults;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.impl.OpenFileParameters;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.DelegationTokenIssuer;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.VersionInfo;

/**
 * The namespace of a Cadastre cluster as a Hadoop file system. Names and attributes come from the
 * cluster. File contents come from the store's own file system, with the engine's own credentials.
 * Listings include everything that query planning needs, so planning sends no request to the store.
 *
 * <p>It uses the cluster in {@code fs.cadastre.masters}, unless the path names another one (see
 * {@code NamedClusters}). Thread-safe.
 */
public final class CadastreFileSystem extends FileSystem {
  private static final String SCHEME = "cadastre";

  private URI uri = URI.create(SCHEME + ":///");
  private Path root;
  private boolean namesBucket;
  private Path workingDirectory;
  private Cluster cluster;
  private Stores stores;
  private volatile boolean hasSetReplication;
  private TrashRoots trashRoots;
  private Reads reads;
  private Writes writes;
  private ClusterSide side;
  private RoutineCheck routineCheck;
  private long timeoutMillis;

  @Override
  public void initialize(URI name, Configuration configuration) throws IOException {
    checkHadoopVersion();
    super.initialize(name, configuration);
    boolean named = name.getScheme().equals(SCHEME) && name.getAuthority() != null;
    Configuration settings = named ? NamedClusters.settingsOf(name, configuration) : configuration;
    setConf(configuration);
    String authority = name.getAuthority() == null ? "" : name.getAuthority();
    uri = URI.create(name.getScheme() + "://" + authority + "/");
    root = new Path(uri);
    namesBucket = name.getScheme().matches("(?i)s3[an]?");
    UserGroupInformation user = UserGroupInformation.getCurrentUser();
    cluster = new Cluster(settings, name.getScheme(), user);
    stores =
        new Stores(
            configuration,
            user,
            new BucketSettings(configuration, Settings.takesS3FromMount(settings), cluster::mounts),
            CadastreFileSystem.class);
    side = new ClusterSide(cluster, stores);
    RoutineCheck ofJvm = RoutineCheck.ofJvm(configuration.getClassLoader());
    routineCheck = Settings.checksCopies(settings) ? ofJvm : RoutineCheck.OFF;
    reads = new Reads(cluster, stores, settings);
    writes = new Writes(cluster, stores, side, settings);
    timeoutMillis = Settings.timeoutMillis(settings);
    workingDirectory = getHomeDirectory();
    trashRoots = new TrashRoots(this, cluster, stores);
  }

  /** Tests for a class, because vendors and engines change Hadoop's version string. */
  private static void checkHadoopVersion() throws IOException {
    try {
      Class.forName("org.apache.hadoop.fs.EtagSource", false, FileSystem.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IOException(
          "cadastre:// needs Hadoop 3.3.4 or later, but this program has Hadoop "
              + VersionInfo.getVersion()
              + ". For a bucket, use Cadastre's S3 gateway instead",
          e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      super.close();
    } finally {
      // Hadoop also closes a file system whose initialization has failed.
      if (stores != null) {
        stores.close();
      }
    }
  }

  @Override
  public String getScheme() {
    return uri.getScheme();
  }

  @Override
  public URI getUri() {
    return uri;
  }

  /**
   * Returns null, because delegation tokens come from the stores: see {@link #getChildFileSystems}.
   */
  @Override
  public String getCanonicalServiceName() {
    return null;
  }

  /**
   * Returns the stores of all mounts for which this engine has a file system, so that a job
   * collects their delegation tokens. {@code hadoop fs -expunge} gets null, because it would empty
   * the children's trash instead of this file system's.
   */
  @Override
  public FileSystem[] getChildFileSystems() {
    if (Routine.current().expunges()) {
      return null;
    }
    Set<FileSystem> children = new LinkedHashSet<>();
    try {
      for (String storeUri : cluster.mounts().storeUris()) {
        try {
          Path store = Stores.path(storeUri);
          if (stores.mayIssueTokens(store)) {
            children.add(stores.of(store));
          }
        } catch (IOException | IllegalArgumentException e) {
          // The job may never read this store. If it does, opening a file reports what is missing.
          // Hadoop reports an unknown name service as an IllegalArgumentException.
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return children.toArray(new FileSystem[0]);
  }

  @Override
  public DelegationTokenIssuer[] getAdditionalTokenIssuers() {
    return StoreTokens.ofStores(getChildFileSystems(), timeoutMillis);
  }

  @Override
  public boolean hasPathCapability(Path path, String capability) throws IOException {
    return super.hasPathCapability(path, capability)
        || CommonPathCapabilities.FS_PERMISSIONS.equalsIgnoreCase(capability)
        || CommonPathCapabilities.FS_CHECKSUMS.equalsIgnoreCase(capability);
  }

  /** The capacity of the store that holds the path. Outside mounts it is unknown, as on S3. */
  @Override
  public FsStatus getStatus(Path path) throws IOException {
    Optional<Path> store = cluster.mounts().storeOf(path == null ? root : makeQualified(path));
    return store.isPresent()
        ? stores.of(store.get()).getStatus(store.get())
        : super.getStatus(path);
  }

  @Override
  public Path getTrashRoot(Path path) {
    Optional<Path> inMount = path == null ? Optional.empty() : trashRoots.of(makeQualified(path));
    return inMount.orElse(super.getTrashRoot(path));
  }

  @Override
  public Collection<FileStatus> getTrashRoots(boolean allUsers) {
    List<FileStatus> roots = new ArrayList<>(super.getTrashRoots(allUsers));
    roots.addAll(trashRoots.inMounts(allUsers));
    return roots;
  }

  /**
   * Has the trash interval of the path's store, which overrides the client's. If that store is
   * unreachable, this fails, and so the shell deletes nothing.
   */
  @Override
  @SuppressWarnings("deprecation")
  public FsServerDefaults getServerDefaults(Path path) throws IOException {
    FsServerDefaults own = getServerDefaults();
    return new FsServerDefaults(
        own.getBlockSize(),
        own.getBytesPerChecksum(),
        own.getWritePacketSize(),
        own.getReplication(),
        own.getFileBufferSize(),
        own.getEncryptDataTransfer(),
        path == null ? 0 : trashRoots.intervalOfStore(makeQualified(path)),
        own.getChecksumType(),
        own.getKeyProviderUri());
  }

  @Override
  public Path getWorkingDirectory() {
    return workingDirectory;
  }

  @Override
  public void setWorkingDirectory(Path directory) {
    workingDirectory = makeQualified(directory);
  }

  @Override
  public long getDefaultBlockSize() {
    return Entry.BLOCK_SIZE;
  }

  /** See {@link Job#of}. */
  Optional<Job> job(Configuration configuration, String id, Path output) throws IOException {
    return call(output, name -> Job.of(cluster, stores, configuration, id, qualified(output)));
  }

  /** See {@link DynamicOverwrite#begin}. */
  void beginOverwrite(Path staging) throws IOException {
    DynamicOverwrite.begin(this, cluster, stores, qualified(staging));
  }

  List<Job> unfinishedJobs(Configuration configuration) throws IOException {
    return Job.unfinished(cluster, stores, configuration);
  }

  private String name(Path path) throws IOException {
    checkPath(path);
    Path qualified = makeQualified(path);
    if (namesBucket) {
      // Not cached: after a remount, the same path can show another bucket.
      cluster.mounts().checkMirrors(qualified);
    }
    return qualified.toUri().getPath();
  }

  private Path qualified(Path path) {
    return Stores.qualified(this, path);
  }

  private interface Call<T> {
    T run(String path) throws IOException;
  }

  /** Calls the cluster, and gives its errors the types that Hadoop's callers expect. */
  private <T> T call(Path path, Call<T> call) throws IOException {
    String name = name(path);
    try {
      return call.run(name);
    } catch (Refusal e) {
      throw e.forHadoop(name);
    }
  }

  /** Like {@link #call}, for a path that should exist. A path below a file is not found. */
  private <T> T find(Path path, Call<T> call) throws IOException {
    try {
      return call(path, call);
    } catch (ParentNotDirectoryException e) {
      throw (IOException) new FileNotFoundException(e.getMessage()).initCause(e);
    }
  }

  /** Like {@link #find}, for the listing of one directory, which may be the source of a copy. */
  private <T> T list(Path path, Call<T> call) throws IOException {
    return find(
        path,
        name -> {
          Copies.beforeListing(side, qualified(path));
          return call.run(name);
        });
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    Copies.beforeStatus(qualified(path));
    Entry entry = find(path, this::requestedStatus);
    if (entry.isUploading()) {
      throw new FileNotFoundException(entry.path() + " does not exist until its upload ends");
    } else if (entry.isDirectory()) {
      Copies.afterStatusOfDirectory(side, qualified(path));
    }
    return entry.status(root);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return DynamicOverwrite.step(qualified(path).toUri().getPath(), () -> super.exists(path));
  }

  private Entry requestedStatus(String path) throws IOException {
    try {
      return cluster.requestedStatus(path);
    } catch (Refusal e) {
      if (e.is("NOT_FOUND") && Routine.current().looksUpSource() && cluster.findsInStore(path)) {
        return cluster.status(path);
      }
      throw e;
    }
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    List<ListedEntry> entries = list(path, cluster::listAll);
    entries.removeIf(entry -> entry.style.incomplete);
    FileStatus[] statuses = new FileStatus[entries.size()];
    for (int i = 0; i < statuses.length; i++) {
      statuses[i] = entries.get(i).status(root);
    }
    return statuses;
  }

  @Override
  public FileStatus[] globStatus(Path pattern) throws IOException {
    return globStatus(pattern, path -> true);
  }

  /** Takes a single listing, however many directories match. */
  @Override
  public FileStatus[] globStatus(Path pattern, PathFilter filter) throws IOException {
    checkPath(pattern);
    Optional<FileSystem> candidates = GlobCandidates.of(this, this::listMatching, root, pattern);
    return candidates.isPresent()
        ? candidates.get().globStatus(pattern, filter)
        : super.globStatus(pattern, filter);
  }

  private List<ListedEntry> listMatching(Path directory, String pattern) throws IOException {
    return find(directory, name -> cluster.listMatching(name, pattern));
  }

  @Override
  protected RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path, PathFilter filter)
      throws IOException {
    Listing listing = list(path, name -> cluster.list(name, false));
    return new Statuses(listing, root, true, filter);
  }

  /** Returns the listing's own iterator, unwrapped, so that the caller can close it. */
  @Override
  @SuppressWarnings("unchecked")
  public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
    RemoteIterator<? extends FileStatus> located = listLocatedStatus(path);
    return (RemoteIterator<FileStatus>) located;
  }

  /** Lists files with a single listing, however deep the subtree is. */
  @Override
  public RemoteIterator<LocatedFileStatus> listFiles(Path path, boolean recursive)
      throws IOException {
    Listing listing = find(path, name -> cluster.list(name, recursive));
    return new Statuses(listing, root, false, file -> true);
  }

  @Override
  public ContentSummary getContentSummary(Path path) throws IOException {
    Map<String, Object> count = find(path, cluster::completeCount);
    long bytes = (Long) count.get("bytes");
    return new ContentSummary.Builder()
        .length(bytes)
        .spaceConsumed(bytes)
        .fileCount((Long) count.get("files"))
        .directoryCount((Long) count.get("directories"))
        .build();
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    OpenFileParameters none =
        new OpenFileParameters()
            .withMandatoryKeys(Collections.emptySet())
            .withOptions(new Configuration(false));
    return open(path, none);
  }

  private FSDataInputStream open(Path path, OpenFileParameters parameters) throws IOException {
    return find(
        path, name -> Copies.open(side, qualified(path), () -> reads.open(name, parameters)));
  }

  /** Opens a file. Failures are reported through the future, as Hadoop expects. */
  @Override
  protected CompletableFuture<FSDataInputStream> openFileWithOptions(
      Path path, OpenFileParameters parameters) {
    CompletableFuture<FSDataInputStream> opened = new CompletableFuture<>();
    try {
      opened.complete(open(path, parameters));
    } catch (IOException e) {
      opened.completeExceptionally(e);
    }
    return opened;
  }

  @Override
  public FileChecksum getFileChecksum(Path path, long length) throws IOException {
    return find(path, name -> reads.checksum(name, length));
  }

  @Override
  public FSDataOutputStream create(
      Path path,
      FsPermission permission,
      boolean overwrite,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress)
      throws IOException {
    EnumSet<CreateFlag> flags = EnumSet.of(overwrite ? CreateFlag.OVERWRITE : CreateFlag.CREATE);
    return create(path, permission, flags, bufferSize, replication, blockSize, progress, null);
  }

  /** Hadoop's default drops the checksum options, and all flags but OVERWRITE. */
  @Override
  public FSDataOutputStream create(
      Path path,
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress,
      Options.ChecksumOpt checksums)
      throws IOException {
    NewFile.Wish wish = wish(permission, flags, bufferSize, replication, blockSize, progress);
    wish.parents = true;
    wish.checksums = checksums;
    return create(path, wish);
  }

  /** Creates for FileContext. Hadoop's default drops the flags here too. */
  @Override
  @Deprecated
  protected FSDataOutputStream primitiveCreate(
      Path path,
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress,
      Options.ChecksumOpt checksums)
      throws IOException {
    boolean exists = call(path, cluster::existsForChange);
    CreateFlag.validate(path, exists, flags);
    return exists && flags.contains(CreateFlag.APPEND)
        ? append(path, bufferSize, progress)
        : create(path, permission, flags, bufferSize, replication, blockSize, progress, checksums);
  }

  @Override
  public FSDataOutputStream createNonRecursive(
      Path path,
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress)
      throws IOException {
    return create(path, wish(permission, flags, bufferSize, replication, blockSize, progress));
  }

  private NewFile.Wish wish(
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress) {
    NewFile.Wish wish = new NewFile.Wish(permission, getConf());
    wish.setFlags(flags);
    wish.bufferSize = bufferSize;
    wish.replication = replication;
    wish.blockSize = blockSize;
    wish.progress = progress;
    return wish;
  }

  /** The result also holds the mode before the umask. FileContext has applied its own already. */
  private FsPermission masked(FsPermission permission) {
    return FsCreateModes.applyUMask(permission, FsPermission.getUMask(getConf()));
  }

  private FSDataOutputStream create(Path path, NewFile.Wish wish) throws IOException {
    return call(
        path,
        name -> {
          Copies.beforeCreate(side, qualified(path), wish);
          Copies.guardCreate(routineCheck, side, qualified(path), wish);
          return new FSDataOutputStream(new NewFile(name, writes.begin(name, wish), wish), null);
        });
  }

  @Override
  public void copyFromLocalFile(boolean move, boolean overwrite, Path source, Path destination)
      throws IOException {
    copyFromLocalFile(move, overwrite, new Path[] {source}, destination);
  }

  @Override
  public void copyFromLocalFile(boolean move, boolean overwrite, Path[] sources, Path destination)
      throws IOException {
    Kind kind = move ? Kind.MOVE : Kind.COPY;
    new Transfer(End.onDisk(getLocal(getConf())), asEnd(), kind, overwrite)
        .run(destination, sources);
  }

  /** The output is a new file: it does not take after the temporary one, as a move would. */
  @Override
  public void completeLocalOutput(Path destination, Path temporary) throws IOException {
    new Transfer(End.onDisk(getLocal(getConf())), asEnd(), Kind.OUTPUT, true)
        .run(destination, temporary);
  }

  @Override
  public void copyToLocalFile(boolean move, Path source, Path destination, boolean raw)
      throws IOException {
    End local = End.onDisk(raw ? getLocal(getConf()).getRaw() : getLocal(getConf()));
    new Transfer(asEnd(), local, move ? Kind.MOVE : Kind.COPY, true).run(destination, source);
  }

  private End asEnd() {
    return new End(this, side, (path, wish) -> call(path, name -> writes.begin(name, wish)));
  }

  /** Not supported: a complete file can be replaced, but not changed. */
  @Override
  public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) {
    throw new UnsupportedOperationException(
        "cadastre:// does not support appending to a complete file: " + path);
  }

  @Override
  public boolean mkdirs(Path path, FsPermission permission) throws IOException {
    return DynamicOverwrite.step(
        qualified(path).toUri().getPath(), () -> createDirectories(path, permission));
  }

  private boolean createDirectories(Path path, FsPermission permission) throws IOException {
    FsPermission mode = masked(permission == null ? FsPermission.getDirDefault() : permission);
    boolean forFiles = permission instanceof ForFiles;
    call(
        path,
        name -> {
          Copies.beforeMkdirs(side, qualified(path));
          trashRoots.beforeMkdirs(qualified(path));
          Map<String, Object> done =
              cluster.verifyingConflict(
                  name,
                  () ->
                      cluster.create(
                          "mkdir", mode, "path", name, "parents", true, "forFiles", forFiles));
          cluster.savings().ofMkdirs(name, Boolean.TRUE.equals(done.get("changed")));
          return done;
        });
    return true;
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return DynamicOverwrite.step(
        qualified(path).toUri().getPath(), () -> deleteIfPresent(path, recursive));
  }

  private boolean deleteIfPresent(Path path, boolean recursive) throws IOException {
    if (makeQualified(path).isRoot()) {
      return refuseToDeleteRoot(path, recursive);
    }
    try {
      Copies.guardDelete(routineCheck, side, qualified(path));
      cluster.savings().ofDelete(makeQualified(path).toUri().getPath());
      if (!find(path, name -> Copies.delete(side, qualified(path)))) {
        find(path, name -> delete(name, recursive));
      }
      return true;
    } catch (FileNotFoundException e) {
      return false;
    }
  }

  /** As HDFS does, deletes nothing and returns false. */
  private boolean refuseToDeleteRoot(Path path, boolean recursive) throws IOException {
    if (!recursive && listStatus(path).length > 0) {
      throw new PathIsNotEmptyDirectoryException("/");
    }
    return false;
  }

  /**
   * A master deletes only what it has loaded. After a refusal it syncs the path, so the second
   * attempt deletes what the store's own client would.
   */
  private Map<String, Object> delete(String path, boolean recursive) throws IOException {
    try {
      return cluster.change("delete", "path", path, "recursive", recursive);
    } catch (Refusal e) {
      if (!e.is("OUT_OF_SYNC") && !e.is("INODE_CHANGED")) {
        throw e;
      }
      // Waits for the sync of a subtree that is too large for one call.
      Map<String, Object> unused = cluster.count(path);
      return cluster.change("delete", "path", path, "recursive", recursive);
    }
  }

  /**
   * Renames as HDFS does: an existing directory receives the source, and an impossible rename
   * returns false. So does the rename of a staged partition to an existing one, which would
   * otherwise keep its old rows.
   */
  @Override
  public boolean rename(Path source, Path destination) throws IOException {
    String from = name(source);
    String to = name(destination);
    return DynamicOverwrite.rename(from, to, () -> renameIfPossible(source, from, destination, to));
  }

  private boolean renameIfPossible(Path source, String from, Path destination, String to)
      throws IOException {
    String base = from.substring(from.lastIndexOf('/'));
    if (from.equals("/")) {
      return false;
    } else if (to.equals("/")) {
      return moveInto(from, base);
    } else if (to.startsWith(from + "/")) {
      return false;
    }
    try {
      rename(from, to, Copies.promotes(side, qualified(source), qualified(destination)));
      return true;
    } catch (FileNotFoundException | ParentNotDirectoryException e) {
      return false;
    } catch (FileAlreadyExistsException e) {
      return !DynamicOverwrite.leavesStaging(from, to)
          && find(destination, cluster::status).isDirectory()
          && moveInto(from, to + base);
    } catch (Refusal e) {
      if (e.is("MOUNT_INSIDE") && cluster.mounts().hasMountAtOrBelow(to)) {
        return moveInto(from, to + base);
      }
      throw e;
    }
  }

  private boolean moveInto(String from, String to) throws IOException {
    try {
      rename(from, to, false);
      return true;
    } catch (FileNotFoundException | FileAlreadyExistsException e) {
      return false;
    }
  }

  private void rename(String from, String to, boolean overwrite) throws IOException {
    cluster.savings().ofRename(from, to);
    try {
      try {
        sendRename(from, to, overwrite);
      } catch (Refusal e) {
        if (!e.is("NOT_FOUND") || !cluster.findsInStore(from)) {
          throw e;
        }
        sendRename(from, to, overwrite);
      }
    } catch (Refusal e) {
      throw e.forHadoop(to);
    }
  }

  private void sendRename(String from, String to, boolean overwrite) throws IOException {
    if (overwrite) {
      cluster.replace(from, to);
    } else {
      cluster.verifyingConflict(
          to, () -> cluster.change("rename", "source", from, "destination", to));
    }
  }

  /**
   * Renames for FileContext: the destination is the new path itself, and every failure is thrown.
   */
  @Override
  @Deprecated
  protected void rename(Path source, Path destination, Options.Rename... options)
      throws IOException {
    if (name(source).equals(name(destination))) {
      Entry same = find(source, cluster::status);
      throw new FileAlreadyExistsException(
          "The source and the destination are both " + same.path());
    }
    boolean overwrite = Arrays.asList(options).contains(Options.Rename.OVERWRITE);
    rename(name(source), name(destination), overwrite);
  }

  @Override
  public void setPermission(Path path, FsPermission permission) throws IOException {
    setAttributes(path, "mode", Cluster.octal(permission));
  }

  @Override
  public void setOwner(Path path, String owner, String group) throws IOException {
    setAttributes(path, "owner", owner, "group", group);
  }

  /** The cluster decides, because it knows the ACL, the caller's groups and the superusers. */
  @Override
  public void access(Path path, FsAction rights) throws IOException {
    find(path, name -> cluster.access(name, rights));
  }

  @Override
  public AclStatus getAclStatus(Path path) throws IOException {
    return Acls.status(find(path, cluster::requestedStatus));
  }

  /** Supported only where it is a change of the mode. ACLs are edited in the store. */
  @Override
  public void setAcl(Path path, List<AclEntry> entries) throws IOException {
    Entry entry = find(path, cluster::status);
    FsPermission mode = Acls.asMode(path, entry, entries);
    if (!mode.equals(entry.mode())) {
      setPermission(path, mode);
    }
  }

  @Override
  public void modifyAclEntries(Path path, List<AclEntry> entries) {
    throw Acls.notEditable(path);
  }

  @Override
  public void removeAclEntries(Path path, List<AclEntry> entries) {
    throw Acls.notEditable(path);
  }

  @Override
  public void removeDefaultAcl(Path path) {
    throw Acls.notEditable(path);
  }

  @Override
  public void removeAcl(Path path) {
    throw Acls.notEditable(path);
  }

  /** The store's client does the work. As in HDFS, returns false unless the path is a file. */
  @Override
  public boolean setReplication(Path path, short replication) throws IOException {
    Entry file;
    try {
      file = find(path, cluster::status);
    } catch (FileNotFoundException e) {
      return false;
    }
    if (!file.isFile() || file.storeUri().isEmpty()) {
      return false;
    }
    Path place = writablePlace(path, file);
    hasSetReplication = true;
    return stores.of(place).setReplication(place, replication);
  }

  /**
   * {@code hadoop fs -setrep -w} waits for the store's replicas. Engines call this for each file
   * that they plan, so other callers get one block on localhost without a request.
   */
  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length)
      throws IOException {
    String storeUri =
        hasSetReplication && file != null ? find(file.getPath(), cluster::status).storeUri() : "";
    if (storeUri.isEmpty() || !Stores.isInHdfs(Stores.path(storeUri))) {
      return super.getFileBlockLocations(file, start, length);
    }
    Path place = Stores.path(storeUri);
    return stores.of(place).getFileBlockLocations(place, start, length);
  }

  @Override
  public void setVerifyChecksum(boolean verify) {
    stores.setVerifyChecksum(verify);
  }

  /** The namespace has no access times, so the store's client sets that one. s3a ignores it. */
  @Override
  public void setTimes(Path path, long modified, long accessed) throws IOException {
    if (accessed >= 0) {
      Entry entry = find(path, cluster::status);
      if (entry.storeUri().isEmpty()) {
        if (modified < 0) {
          throw new UnsupportedOperationException("Only a store keeps access times: " + path);
        }
      } else if (!cluster.kinds().isObjectStore(entry.storeUri())) {
        Path place = writablePlace(path, entry);
        stores.of(place).setTimes(place, -1, accessed);
      }
    }
    if (modified >= 0) {
      setAttributes(path, "modifiedMillis", modified);
    }
  }

  /** The path in the store, for a change that the masters do not check. */
  private Path writablePlace(Path path, Entry entry) throws IOException {
    Mounts mounts = cluster.mounts();
    if (!mounts.containing(qualified(path)).filter(mounts.writablePaths()::contains).isPresent()) {
      throw new AccessControlException(entry.path() + " is on a read-only mount");
    }
    return Stores.path(entry.storeUri());
  }

  private void setAttributes(Path path, Object... members) throws IOException {
    Object[] all = new Object[members.length + 2];
    System.arraycopy(members, 0, all, 2, members.length);
    call(
        path,
        name -> {
          all[0] = "path";
          all[1] = name;
          return cluster.change("attributes", all);
        });
  }
}
