package io.cadastre.stores.permissions;

import io.cadastre.ufs.hdfs.TestCluster;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.hadoop.crypto.CryptoProtocolVersion;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclEntryScope;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.DirectoryListing;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.server.namenode.EditLogFileOutputStream;
import org.apache.hadoop.io.EnumSetWritable;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;

/** Directories in the JVM's shared HDFS mini cluster. For speed, calls skip the RPC layer. */
final class NameNodeStore implements Store {
  private static final String CLIENT = "permissions";
  private static final long BLOCK_BYTES = 1 << 20;

  private final TestCluster cluster;
  private final ClientProtocol nameNode;
  private final User superuser;

  NameNodeStore() throws IOException {
    EditLogFileOutputStream.setShouldSkipFsyncForTesting(true);
    cluster = TestCluster.shared();
    nameNode = cluster.cluster().getNameNodeRpc();
    superuser = new User(UserGroupInformation.getCurrentUser().getUserName(), List.of());
  }

  private static String at(URI root, String path) {
    return root.getPath() + path.substring(Tree.ROOT.length());
  }

  @Override
  public Kind kind() {
    return Kind.HDFS;
  }

  @Override
  public User superuser() {
    return superuser;
  }

  @Override
  public URI newRoot() throws IOException {
    return URI.create("hdfs://" + cluster.authority() + cluster.newRoot());
  }

  @Override
  public void set(URI root, String path, Entry entry) throws IOException {
    String target = at(root, path);
    nameNode.setOwner(target, entry.owner(), entry.group());
    nameNode.removeAcl(target);
    nameNode.setAcl(target, AclEntry.parseAclSpec(entry.acl(), true));
    nameNode.setPermission(target, new FsPermission((short) entry.mode()));
    if (entry.mtimeMillis() != 0) {
      nameNode.setTimes(target, entry.mtimeMillis(), -1);
    }
  }

  @Override
  public Tree read(URI root) throws IOException {
    SortedMap<String, Entry> entries = new TreeMap<>();
    collect(root, Tree.ROOT, nameNode.getFileInfo(root.getPath()), entries);
    return new Tree(entries);
  }

  private void collect(
      URI root, String path, HdfsFileStatus status, SortedMap<String, Entry> entries)
      throws IOException {
    int mode = status.getPermission().toShort() & 01777;
    List<AclEntry> acl = nameNode.getAclStatus(at(root, path)).getEntries();
    String defaults = join(acl, AclEntryScope.DEFAULT);
    entries.put(
        path,
        new Entry(
            status.isDirectory(),
            status.getOwner(),
            status.getGroup(),
            mode,
            Entry.baseAcl(mode, join(acl, AclEntryScope.ACCESS))
                + (defaults.isEmpty() ? "" : "," + defaults),
            status.getModificationTime()));
    if (status.isDirectory()) {
      for (HdfsFileStatus child : list(at(root, path))) {
        collect(root, path + "/" + child.getLocalName(), child, entries);
      }
    }
  }

  private static String join(List<AclEntry> acl, AclEntryScope scope) {
    return acl.stream()
        .filter(entry -> entry.getScope() == scope)
        .map(AclEntry::toStringStable)
        .collect(Collectors.joining(","));
  }

  @Override
  public Outcome run(URI root, Call call) throws IOException {
    User user = call.user();
    UserGroupInformation caller =
        user.equals(superuser)
            ? UserGroupInformation.getCurrentUser()
            : UserGroupInformation.createUserForTesting(
                user.name(), user.groups().toArray(String[]::new));
    try {
      return caller.doAs((PrivilegedExceptionAction<Outcome>) () -> attempt(root, call));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted in " + call);
    }
  }

  private Outcome attempt(URI root, Call call) {
    try {
      send(root, call);
      return Outcome.DONE;
    } catch (AccessControlException e) {
      return new Outcome(Outcome.Verdict.DENIED, e.getMessage());
    } catch (IOException e) {
      return new Outcome(Outcome.Verdict.FAILED, e.toString());
    }
  }

  private void send(URI root, Call call) throws IOException {
    String path = at(root, call.path());
    String argument = call.argument();
    switch (call.operation()) {
      case STAT -> requireFound(nameNode.getFileInfo(path) != null, path);
      case LIST -> list(path);
      case LIST_RECURSIVE -> walk(path);
      case COUNT -> nameNode.getContentSummary(path);
      case MKDIR -> mkdir(path, call);
      case MKDIRS -> nameNode.mkdirs(path, mode(call, 0777), true);
      case CREATE, CREATE_WITH_PARENTS, OVERWRITE -> create(path, call);
      case DELETE -> requireFound(nameNode.delete(path, false), path);
      case DELETE_RECURSIVE, DELETE_UNCHECKED -> requireFound(nameNode.delete(path, true), path);
      case RENAME -> nameNode.rename2(path, at(root, argument), Options.Rename.NONE);
      case REPLACE -> nameNode.rename2(path, at(root, argument), Options.Rename.OVERWRITE);
      case CHMOD -> nameNode.setPermission(path, new FsPermission((short) call.mode().getAsInt()));
      case CHOWN -> nameNode.setOwner(path, argument, null);
      case CHGRP -> nameNode.setOwner(path, null, argument);
      case SET_TIMES -> nameNode.setTimes(path, Long.parseLong(argument), -1);
    }
  }

  private static void requireFound(boolean found, String path) throws FileNotFoundException {
    if (!found) {
      throw new FileNotFoundException(path);
    }
  }

  /** One page holds any directory of this test. */
  private HdfsFileStatus[] list(String path) throws IOException {
    DirectoryListing listing = nameNode.getListing(path, HdfsFileStatus.EMPTY_NAME, false);
    requireFound(listing != null, path);
    return listing.getPartialListing();
  }

  private void walk(String path) throws IOException {
    for (HdfsFileStatus child : list(path)) {
      if (child.isDirectory()) {
        walk(path + "/" + child.getLocalName());
      }
    }
  }

  /** HDFS has no mkdir that refuses an existing directory. */
  private void mkdir(String path, Call call) throws IOException {
    if (nameNode.getFileInfo(path) != null) {
      throw new FileAlreadyExistsException(path);
    }
    nameNode.mkdirs(path, mode(call, 0777), false);
  }

  private void create(String path, Call call) throws IOException {
    EnumSet<CreateFlag> flags = EnumSet.of(CreateFlag.CREATE);
    if (call.operation() == Operation.OVERWRITE) {
      flags.add(CreateFlag.OVERWRITE);
    }
    HdfsFileStatus file =
        nameNode.create(
            path,
            mode(call, 0666),
            CLIENT,
            new EnumSetWritable<>(flags),
            call.operation() == Operation.CREATE_WITH_PARENTS,
            (short) 1,
            BLOCK_BYTES,
            CryptoProtocolVersion.supported(),
            null,
            null);
    nameNode.complete(path, CLIENT, null, file.getFileId());
  }

  /** The mode after and before the umask. */
  private static FsPermission mode(Call call, int defaultMode) {
    return FsCreateModes.create(
        new FsPermission((short) call.mode().orElse(defaultMode & ~022)),
        new FsPermission((short) call.mode().orElse(defaultMode)));
  }

  @Override
  public void delete(URI root) throws IOException {
    nameNode.delete(root.getPath(), true);
  }
}
