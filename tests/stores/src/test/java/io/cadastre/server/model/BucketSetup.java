package io.cadastre.server.model;

import io.cadastre.ufs.s3.BucketMode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The kind of bucket that a conservation run uses, and how it mounts the bucket.
 *
 * @param conditions whether the bucket honors conditional requests
 * @param named whether the mounts know that they share a store; if not, they act like two clusters
 * @param pageKeys the maximum size of a listing's page, so that small directories need several
 *     steps
 */
record BucketSetup(
    List<BucketMode> modes, boolean conditions, boolean named, int pageKeys, String singleCopyMax) {
  static final List<String> MOUNTS = List.of("/m", "/n");

  /** Each mount has its own address, which identifies its requests. No socket is opened. */
  private static final List<String> HOSTS = List.of("127.0.0.1:10101", "127.0.0.1:10102");

  static BucketSetup draw(Dice dice) {
    return new BucketSetup(
        Arrays.stream(BucketMode.values())
            .filter(mode -> dice.chance(mode == BucketMode.NEW_ETAGS ? 40 : 20))
            .toList(),
        dice.chance(80),
        dice.chance(50),
        dice.oneOf(2, 3, 1_000),
        dice.oneOf("1GB", "5GB"));
  }

  static String mountOf(String host) {
    return MOUNTS.get(HOSTS.indexOf(host));
  }

  Map<String, String> options(String mount) {
    Map<String, String> options = new TreeMap<>();
    options.put("s3.endpoint", "http://" + HOSTS.get(MOUNTS.indexOf(mount)));
    options.put("s3.anonymous", "true");
    options.put("s3.conditions", conditions ? "on" : "auto");
    options.put("s3.single.copy.max", singleCopyMax);
    if (named) {
      options.put("store.name", "shared");
    }
    if (modes.contains(BucketMode.ENCRYPTION_REQUIRED)) {
      options.put("s3.encryption", "AES256");
    }
    return options;
  }
}
