package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.StorePlace;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A root's identity taken apart: `type:source:inode`, and after that what the host knows of the
 * file system besides ({@link FileSystemClaims}), for example `ext4:/dev/sdb1:12 uuid=0f3c...`.
 */
record RootName(String type, String source, String inode, Map<String, String> claims) {
  private static final Pattern FORM =
      Pattern.compile("([^:]*):(.*?):([0-9a-f.]+)((?: [a-z]+=[^ ]+)*)", Pattern.DOTALL);
  private static final Pattern FAR_APART = Pattern.compile("[^:]{9,}:.*|.*:[^:]{9,}");

  static boolean isSame(String mounted, String now) {
    Matcher one = FORM.matcher(mounted);
    Matcher other = FORM.matcher(now);
    return mounted.equals(now) || (one.matches() && other.matches() && of(one).isSameAs(of(other)));
  }

  private static RootName of(Matcher text) {
    Map<String, String> claims = new HashMap<>();
    for (String claim : (text.group(4).strip() + " " + text.group(2)).split(" ", -1)) {
      int equals = claim.indexOf('=');
      if (equals > 0) {
        claims.putIfAbsent(claim.substring(0, equals), claim.substring(equals + 1));
      }
    }
    return new RootName(text.group(1), text.group(2), text.group(3), claims);
  }

  private boolean isSameAs(RootName other) {
    if (!type.equals(other.type) || !inode.equals(other.inode)) {
      return false;
    }
    for (String decisive : new String[] {FileSystemClaims.FILE_SYSTEM, FileSystemClaims.DISK}) {
      if (claims.containsKey(decisive) && other.claims.containsKey(decisive)) {
        return claims.get(decisive).equals(other.claims.get(decisive));
      }
    }
    String fsid = claims.get(FileSystemClaims.FSID);
    String otherFsid = other.claims.get(FileSystemClaims.FSID);
    if (fsid != null && otherFsid != null) {
      if (fsid.equals(otherFsid)) {
        // Small numbers are given by hand, and by each server anew.
        return source.equals(other.source)
            || (FAR_APART.matcher(fsid).matches() && export().equals(other.export()));
      }
      if (isTunnel()) {
        return false;
      }
    }
    return source.equals(other.source);
  }

  /** The path that the server exports, whatever address it is reached by. */
  private String export() {
    return source.substring(source.indexOf(":/") + 1);
  }

  /** Behind an address of this host there may be any server. */
  private boolean isTunnel() {
    return LocalPlace.ofExport(source).filter(StorePlace::isNfsTunnel).isPresent();
  }
}
