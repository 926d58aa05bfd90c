package io.cadastre.client;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.FileStatus;
import java.util.List;

/**
 * One page of a listing.
 *
 * @param entries the entries, in key order
 * @param served the view that the page was read from; all pages have the same state index unless
 *     one has {@code newerView} set
 * @param resumeToken resumes the listing after this page, with {@link ListOptions#withResumeToken}
 * @param newerView whether this page and later ones come from a newer view than the earlier ones
 * @param last whether this is the last page
 */
public record Page(
    List<FileStatus> entries,
    Served served,
    ByteString resumeToken,
    boolean newerView,
    boolean last) {}
