package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.namespace.listing.Listing;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tags of answers. They name the Raft group, as another cluster, or another life of this one,
 * counts on its own, and hold on every master.
 *
 * <p>A status has inode id and change index, so that any change gives another tag. A listing has
 * the state that it was read at, which is known before its first line: it holds until an entry has
 * a newer change index.
 */
final class Etags {
  static final String ETAG = "ETag";
  static final String IF_MATCH = "If-Match";
  static final String IF_NONE_MATCH = "If-None-Match";
  private static final String ANY = "*";
  private static final Pattern OF_STATUS =
      Pattern.compile("\"[0-9]{1,18}-([0-9]{1,18})-([^\"]+)\"");
  private static final Pattern INDEX = Pattern.compile("[0-9]{1,18}");

  private Etags() {}

  static String of(FileStatus status, String groupId) {
    return "\"" + status.getId() + "-" + status.getChangeIndex() + "-" + groupId + "\"";
  }

  /**
   * The change index in the tag of a status.
   *
   * @throws MetadataException INODE_CHANGED if it is another cluster's
   */
  static long changeIndex(String etag, String groupId) {
    Matcher parts = OF_STATUS.matcher(plain(etag));
    if (!parts.matches()) {
      throw MetadataException.invalid(
          IF_MATCH, "got " + etag + "; expected the ETag of one status, including its quotes");
    }
    if (!parts.group(2).equals(groupId)) {
      throw new MetadataException(
              ErrorCode.INODE_CHANGED,
              "The ETag in If-Match is from another cluster, or from before a recovery; request"
                  + " the status again")
          .with("cluster", groupId);
    }
    return Long.parseLong(parts.group(1));
  }

  /** Whether one of the tags in `If-None-Match` is this one. */
  static boolean isAmong(String header, String etag) {
    return tags(header).anyMatch(List.of(ANY, etag)::contains);
  }

  /** Weak, as when an entry was compared with its store is no change. */
  static String of(Listing listing, String variant) {
    return "W/\"" + head(listing) + listing.view().stateIndex() + tail(listing, variant) + "\"";
  }

  /** The tag in `If-None-Match` that still holds, if one does. Before the first page. */
  static Optional<String> unchanged(String header, Listing listing, String variant) {
    if (tags(header).anyMatch(ANY::equals)) {
      return Optional.of(of(listing, variant));
    }
    String head = "\"" + head(listing);
    String tail = tail(listing, variant) + "\"";
    return tags(header)
        .filter(tag -> tag.startsWith(head) && tag.endsWith(tail))
        .map(tag ->
            tag.substring(head.length(), Math.max(head.length(), tag.length() - tail.length())))
        .filter(index -> INDEX.matcher(index).matches())
        .map(Long::parseLong)
        .max(Long::compare)
        .filter(index -> !listing.hasChangedSince(index))
        .map(index -> "W/" + head + index + tail);
  }

  private static String head(Listing listing) {
    return listing.inodeId() + "-";
  }

  /** Other fields or another format are another representation, but compression is not. */
  private static String tail(Listing listing, String variant) {
    return "-" + listing.view().groupId() + variant;
  }

  private static Stream<String> tags(String header) {
    return Stream.of(header.split(",")).map(Etags::plain);
  }

  /** Weak or not: for reads that makes no difference. */
  private static String plain(String tag) {
    return tag.strip().replaceFirst("^W/", "");
  }
}
