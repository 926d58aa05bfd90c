package io.cadastre.stores.permissions;

import static io.cadastre.stores.permissions.Operation.CHGRP;
import static io.cadastre.stores.permissions.Operation.CREATE;
import static io.cadastre.stores.permissions.Operation.CREATE_WITH_PARENTS;
import static io.cadastre.stores.permissions.Operation.LIST;
import static io.cadastre.stores.permissions.Operation.MKDIRS;
import static io.cadastre.stores.permissions.Operation.OVERWRITE;
import static io.cadastre.stores.permissions.Operation.SET_TIMES;
import static io.cadastre.stores.permissions.Operation.STAT;

import io.cadastre.client.MetadataClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Calls that a few seeds may not draw. The store judges them like the random ones. */
final class RareCases {
  private static final User OWNER = new User("40001", List.of("50001"));
  private static final User OTHER = new User("40002", List.of("50002"));
  private static final String FOREIGN_GROUP = "50003";

  private static final Map<String, Entry> TREE =
      Map.of(
          Tree.ROOT,
          entry(true, 0777, ""),
          "./n1",
          entry(false, 0444, ""),
          "./n2",
          entry(true, 0700, ""),
          "./n2/n11",
          entry(false, 0644, ""),
          "./n12",
          new Entry(
              true,
              OWNER.name(),
              "50002",
              0750,
              "user::rwx,group::--x,group:50002:r--,mask::r-x,other::---",
              1),
          "./n12/n13",
          entry(false, 0644, ""),
          "./n3",
          entry(true, 0777, ",default:user::r-x,default:group::rwx,default:other::rwx"));

  private RareCases() {}

  private static Entry entry(boolean isDirectory, int mode, String defaults) {
    String acl = Entry.baseAcl(mode, "") + defaults;
    return new Entry(isDirectory, OWNER.name(), FOREIGN_GROUP, mode, acl, Entry.MIN_MTIME_MILLIS);
  }

  static void run(MetadataClient admin, Store store, Tally tally) throws IOException {
    Map<String, Call> cases = new TreeMap<>();
    cases.put("overwriting a read-only file", new Call(OTHER, OVERWRITE, "./n1", ""));
    cases.put("the time of one's own read-only file", new Call(OWNER, SET_TIMES, "./n1", "2"));
    cases.put("chgrp to the same foreign group", new Call(OWNER, CHGRP, "./n1", FOREIGN_GROUP));
    cases.put("writing a new read-only file", new Call(OWNER, CREATE, "./n4", "0444"));
    cases.put("parents of a private directory", new Call(OWNER, MKDIRS, "./n5/n6", "0500"));
    cases.put(
        "parents in a private directory", new Call(OWNER, CREATE_WITH_PARENTS, "./n2/n7/n8", ""));
    cases.put(
        "a parent that inherits no write permission", new Call(OTHER, MKDIRS, "./n3/n9/n10", ""));
    cases.put("parents below a hidden file", new Call(OTHER, MKDIRS, "./n2/n11/n14", ""));
    cases.put("listing with the rights of two groups", new Call(OTHER, LIST, "./n12", ""));
    try (Run run = new Run(admin, store, new Tree(new TreeMap<>(TREE)), false, tally)) {
      for (Map.Entry<String, Call> rare : cases.entrySet()) {
        tally.begin("Case: " + rare.getKey());
        run.compare(rare.getValue());
      }
    }
    try (Run run = new Run(admin, store, new Tree(new TreeMap<>(TREE)), true, tally)) {
      tally.begin("Case: a superuser's parents below a directory whose mode has changed");
      run.compare(new Call(store.superuser(), LIST, "./n2", ""));
      run.changeOutside("./n2", entry(true, 0750, ""));
      run.compare(new Call(store.superuser(), CREATE_WITH_PARENTS, "./n2/n15/n16", ""));

      tally.begin("Case: the status of a root that the caller may not enter");
      run.changeOutside(Tree.ROOT, entry(true, 0700, ""));
      run.compare(new Call(OTHER, STAT, Tree.ROOT, ""));
      run.compare(new Call(OTHER, STAT, "./n1", ""));
    }
  }
}
