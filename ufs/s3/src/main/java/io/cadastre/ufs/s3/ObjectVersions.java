package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsFiles.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** Lists the versions of a repository's files, and ignores delete markers. Thread-safe. */
final class ObjectVersions {
  private final S3Bucket bucket;

  ObjectVersions(S3Bucket bucket) {
    this.bucket = bucket;
  }

  /**
   * Implements {@link io.cadastre.ufs.spi.UfsFiles#listAsOf}.
   *
   * @param current lists the current files. Ozone responds with its ordinary listing, which reads
   *     as one without versions
   */
  List<Entry> list(
      String directory, long millis, StoreDeadline deadline, Supplier<List<Entry>> current) {
    String prefix = bucket.keyOf(directory.isEmpty() ? "" : directory + "/");
    Map<String, Entry> entries = new TreeMap<>();
    boolean hasVersions =
        forEachPage(
            prefix,
            deadline,
            page -> {
              for (ObjectVersion version : writtenBy(millis, page)) {
                String name = version.key().substring(prefix.length());
                entries.putIfAbsent(
                    name,
                    new Entry(name, false, version.size(), version.lastModified().toEpochMilli()));
              }
              for (CommonPrefix common : page.commonPrefixes()) {
                // A prefix has no date, so it must not hide a file of the same name.
                String name =
                    common.prefix().substring(prefix.length(), common.prefix().length() - 1);
                entries.put(name + "/", new Entry(name, true, 0, 0));
              }
              if (entries.size() > UfsFiles.MOST_ENTRIES) {
                throw new UfsException(
                    Kind.REFUSED,
                    "More than " + UfsFiles.MOST_ENTRIES + " entries in " + bucket.uri(prefix));
              }
            });
    if (!hasVersions) {
      current
          .get()
          .forEach(it -> entries.putIfAbsent(it.name() + (it.isDirectory() ? "/" : ""), it));
    }
    return entries.values().stream()
        .filter(entry -> !List.of("", ".", "..").contains(entry.name()))
        .sorted(Comparator.comparing(Entry::name))
        .toList();
  }

  /** The id of the last version that was written by this time; null if the store lists none. */
  String find(String key, long millis, StoreDeadline deadline) {
    List<ObjectVersion> found = new ArrayList<>();
    boolean hasVersions =
        forEachPage(
            key,
            deadline,
            page ->
                writtenBy(millis, page).stream()
                    .filter(it -> it.key().equals(key))
                    .findFirst()
                    .ifPresent(found::add));
    if (!hasVersions) {
      return null;
    } else if (found.isEmpty()) {
      throw new UfsException(Kind.ABSENT, "No such object: " + bucket.uri(key));
    }
    return found.get(0).versionId();
  }

  /** S3 lists the versions of a key from the newest to the oldest. */
  private static List<ObjectVersion> writtenBy(long millis, ListObjectVersionsResponse page) {
    return page.versions().stream()
        .filter(it -> it.lastModified().toEpochMilli() <= millis)
        .toList();
  }

  /** Returns whether any page had a version. */
  private boolean forEachPage(
      String prefix, StoreDeadline deadline, Consumer<ListObjectVersionsResponse> visitor) {
    ListObjectVersionsRequest.Builder request =
        ListObjectVersionsRequest.builder()
            .bucket(bucket.name())
            .prefix(prefix)
            .delimiter("/")
            .encodingType(EncodingType.URL);
    ListObjectVersionsResponse page;
    boolean hasVersions = false;
    do {
      page =
          bucket.read(
              "list the versions of",
              prefix,
              deadline,
              limits ->
                  bucket
                      .client()
                      .listObjectVersions(request.overrideConfiguration(limits).build()));
      visitor.accept(page);
      hasVersions |= !page.versions().isEmpty();
      if (page.isTruncated() == null || (page.isTruncated() && page.nextKeyMarker() == null)) {
        throw new UfsException(Kind.UNSUPPORTED, "The store returned no valid list of versions");
      }
      String version = page.nextVersionIdMarker();
      request.keyMarker(page.nextKeyMarker()).versionIdMarker("".equals(version) ? null : version);
    } while (page.isTruncated());
    return hasVersions;
  }
}
