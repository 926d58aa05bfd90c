package io.cadastre.cli.base;

import io.cadastre.core.config.NearestName;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine;

/** What somebody may have meant by a command or an option that does not exist. */
public final class CommandWords {
  /** What other tools call it, and what we do; a command with its group. */
  private static final Map<String, String> MEANINGS = meanings();

  private static final Map<String, List<String>> OPTION_MEANINGS =
      Map.of(
          "-y", List.of("--yes"),
          "--assume-yes", List.of("--yes"),
          "-v", List.of("--verbose"),
          "--output", List.of("-o"),
          "--format", List.of("-o"),
          "--human-readable", List.of("-h"),
          "--parents", List.of("-p"),
          "--host", List.of("--masters"),
          "--endpoints", List.of("--masters"),
          "--config", List.of("--conf"));

  private CommandWords() {}

  private static Map<String, String> meanings() {
    Map<String, String> meanings = new TreeMap<>();
    add(meanings, "fs rm", "delete del remove erase unlink rmr expunge");
    add(meanings, "fs ls", "list dir ll lsr tree");
    add(meanings, "fs cat", "text less more view read print");
    add(meanings, "fs cp", "copy upload download distcp");
    add(meanings, "fs put", "write movefromlocal import");
    add(meanings, "fs get", "getmerge movetolocal export fetch");
    add(meanings, "fs mv", "move rename ren");
    add(meanings, "fs mkdir", "md makedir mkdirs");
    add(meanings, "fs stat", "file inode location checksum show");
    add(meanings, "fs xattr", "getfattr setfattr attr");
    add(meanings, "fs du", "df size usage");
    add(meanings, "fs find", "search locate");
    add(meanings, "fs diff", "checkconsistency compare");
    add(meanings, "fs load-metadata", "load sync refresh");
    add(meanings, "fs update-mount", "updatemount remount");
    add(meanings, "fs mounts", "mount-table getmountpoints");
    add(meanings, "path-conf", "pathconf policy");
    add(
        meanings,
        "quorum info",
        "members member leader masters status endpoint getallservicestate");
    add(meanings, "quorum transfer", "failover move-leader elect");
    add(meanings, "health", "healthy checkhealth ping check-health");
    add(meanings, "report", "fsadmin dfsadmin admin");
    add(meanings, "journal checkpoint", "snapshot backup savenamespace");
    add(meanings, "journal format", "namenode init");
    add(meanings, "local start", "up quickstart");
    add(meanings, "local stop", "down shutdown");
    add(meanings, "help", "man usage");
    return meanings;
  }

  private static void add(Map<String, String> meanings, String command, String words) {
    for (String word : words.split(" ")) {
      meanings.put(word, command);
    }
  }

  /** Says that the group has no such command, and which one may be meant. */
  public static String unknown(CommandLine group, String word) {
    String advice =
        word.matches("(?i)-*setfacl")
            ? "\nACLs are edited in the store: run setfacl on the location that `cadastre fs stat`"
                + " shows, and then `cadastre fs load-metadata PATH`."
            : question(commandsLike(group, word));
    return "Unknown command: '" + word + "'" + advice;
  }

  /** Says that the command has no such option, and which one may be meant. */
  public static String unknownOption(CommandLine command, String option) {
    String name = option.replaceFirst("=.*", "");
    Set<String> names = command.getCommandSpec().optionsMap().keySet();
    List<String> meant =
        OPTION_MEANINGS.getOrDefault(name, List.of()).stream().filter(names::contains).toList();
    return "Unknown option: '"
        + name
        + "'"
        + question(meant.isEmpty() ? alike(name, names) : meant);
  }

  private static String question(Collection<String> meant) {
    return meant.isEmpty() ? "" : "\nDid you mean: " + String.join(" or ", meant) + "?";
  }

  /** What has that meaning, else the same name elsewhere, else nearly the same letters. */
  private static Collection<String> commandsLike(CommandLine group, String typed) {
    String word = typed.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
    CommandLine root = group.getCommandSpec().root().commandLine();
    if (MEANINGS.containsKey(word)) {
      return List.of(root.getCommandName() + " " + MEANINGS.get(word));
    }
    Set<String> found = new LinkedHashSet<>();
    addNamed(found, root, word);
    if (found.isEmpty()) {
      alike(word, group.getSubcommands().keySet()).stream()
          .map(name -> group.getSubcommands().get(name).getCommandSpec().qualifiedName())
          .forEach(found::add);
    }
    return found;
  }

  private static void addNamed(Set<String> found, CommandLine group, String word) {
    group
        .getSubcommands()
        .forEach((name, command) -> {
          if (name.toLowerCase(Locale.ROOT).equals(word)) {
            found.add(command.getCommandSpec().qualifiedName());
          }
          addNamed(found, command, word);
        });
  }

  /** A word of two characters is near every other such word. */
  private static List<String> alike(String word, Collection<String> names) {
    return word.length() > 2 ? NearestName.of(word, names).stream().toList() : List.of();
  }
}
