package io.cadastre.stores.permissions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.Trees;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Local directories. A Python process makes the system calls, because a JVM has only one user. */
final class KernelStore implements Store {
  private final Path directory;
  private final Path errors;
  private final Process process;
  private final Writer requests;
  private final BufferedReader responses;

  KernelStore(Path directory) throws IOException, InterruptedException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("user.name").equals("root"),
        "Only root on Linux can make system calls as other users");
    this.directory = Files.createDirectory(directory.resolve("trees"));
    Files.setPosixFilePermissions(this.directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    errors = directory.resolve("kernel_calls.err");
    process =
        new ProcessBuilder(Tool.PYTHON.path().toString(), "src/test/python/kernel_calls.py")
            .redirectError(errors.toFile())
            .start();
    requests = process.outputWriter(UTF_8);
    responses = process.inputReader(UTF_8);
  }

  private String request(URI root, String... fields) throws IOException {
    requests.write(root.getPath() + "\t" + String.join("\t", fields) + "\n");
    requests.flush();
    String response = responses.readLine();
    if (response == null) {
      throw new IOException(List.of(fields) + " failed: " + Files.readString(errors));
    }
    return response;
  }

  @Override
  public Kind kind() {
    return Kind.LOCAL;
  }

  @Override
  public User superuser() {
    return new User("root", List.of("root"));
  }

  @Override
  public URI newRoot() throws IOException {
    return URI.create("file://" + Files.createTempDirectory(directory, "root-"));
  }

  @Override
  public void set(URI root, String path, Entry entry) throws IOException {
    String mode = String.valueOf(entry.mode());
    String mtime = String.valueOf(entry.mtimeMillis());
    request(root, "set", path, entry.owner(), entry.group(), mode, entry.acl(), mtime);
  }

  @Override
  public Tree read(URI root) throws IOException {
    SortedMap<String, Entry> entries = new TreeMap<>();
    for (String line : request(root, "read").split("\t", -1)) {
      String[] fields = line.split(" ", -1);
      int mode = Integer.parseInt(fields[4]);
      // The kernel stores no access ACL that only repeats the mode.
      String access = fields[5].isEmpty() ? Entry.baseAcl(mode, "") : fields[5];
      entries.put(
          fields[0],
          new Entry(
              Boolean.parseBoolean(fields[1]),
              fields[2],
              fields[3],
              mode,
              access + (fields[6].isEmpty() ? "" : "," + fields[6]),
              Long.parseLong(fields[7])));
    }
    return new Tree(entries);
  }

  @Override
  public Entry shown(Entry entry) {
    if (StoreDirectory.isOnNfs3()) {
      // Without named entries, the client drops a mask that equals the owning group's entry.
      String redundant =
          "((?:default:)?user::...,(?:default:)?group::(...)),(?:default:)?mask::\\2";
      return entry.withAcl(entry.mode(), entry.acl().replaceAll(redundant, "$1"));
    }
    return StoreDirectory.isOnNfs4() ? withMasksApplied(entry) : entry;
  }

  /** NFSv4 has no masks. The server applies them to the entries, and keeps only the mode. */
  private static Entry withMasksApplied(Entry entry) {
    Acl acl = Acl.parse(entry.acl());
    int mask = (entry.mode() >> 3) & 7;
    List<AclEntry> entries = masked(acl.access(), mask);
    if (entries.size() == 1 && entries.get(0).permissions() == mask) {
      entries.clear();
    }
    int defaultMask = rights(acl.defaults(), line -> line.tag() == AclEntry.Tag.MASK).orElse(7);
    List<AclEntry> defaults = masked(acl.defaults(), defaultMask);
    if (defaults.stream().anyMatch(line -> !line.name().isEmpty())) {
      int union = rights(defaults, AclEntry::isMasked).orElseThrow();
      defaults.add(new AclEntry(AclEntry.Scope.DEFAULT, AclEntry.Tag.MASK, "", union));
    }
    entries.addAll(defaults);
    return entry.withAcl(
        entry.mode(),
        Acl.of(entries).entries(entry.mode()).stream()
            .map(AclEntry::toString)
            .collect(Collectors.joining(",")));
  }

  private static List<AclEntry> masked(List<AclEntry> entries, int mask) {
    return entries.stream()
        .filter(line -> line.tag() != AclEntry.Tag.MASK)
        .map(line ->
            line.isMasked()
                ? new AclEntry(line.scope(), line.tag(), line.name(), line.permissions() & mask)
                : line)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static OptionalInt rights(List<AclEntry> entries, Predicate<AclEntry> filter) {
    return entries.stream().filter(filter).mapToInt(AclEntry::permissions).reduce((a, b) -> a | b);
  }

  @Override
  public Outcome run(URI root, Call call) throws IOException {
    String groups = String.join(",", call.user().groups());
    String operation = call.operation().name();
    String[] response =
        request(root, "call", call.user().name(), groups, operation, call.path(), call.argument())
            .split("\t", -1);
    return new Outcome(Outcome.Verdict.valueOf(response[0]), response[1]);
  }

  @Override
  public void delete(URI root) throws IOException {
    Trees.delete(Path.of(root));
  }

  @Override
  public void close() {
    process.destroy();
  }
}
