package io.cadastre.ufs.s3.check;

import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ListingCheck;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.Objects;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists a bucket with the SDK's own parser, so that it shares no code with a mount's listings. */
record PlainListing(S3Bucket bucket, StoreDeadline deadline) {
  /** One page of a plain listing, as the SDK reads it. The delimiter and the token may be null. */
  static ListObjectsV2Response page(
      S3Bucket bucket, String prefix, String delimiter, String token, StoreDeadline deadline) {
    return bucket.send(
        "list",
        prefix,
        false,
        deadline,
        limits ->
            bucket
                .client()
                .listObjectsV2(list ->
                    list.bucket(bucket.name())
                        .prefix(prefix.isEmpty() ? null : prefix)
                        .delimiter(delimiter)
                        .continuationToken(token)
                        .encodingType(EncodingType.URL)
                        .overrideConfiguration(limits)));
  }

  /** Compares the mount's listings of a directory with this one. */
  Finding compare(UnderFileSystem store, String path) {
    return new ListingCheck(bucket, store, this::list, path, deadline).run(remedy());
  }

  private ListPage list(ListQuery query) {
    ListObjectsV2Response page =
        page(
            bucket,
            query.prefix(),
            query.delimiter().isEmpty() ? null : query.delimiter(),
            query.token().isEmpty() ? null : query.token(),
            deadline);
    return new ListPage(
        page.contents().stream().map(PlainListing::status).toList(),
        page.commonPrefixes().stream().map(CommonPrefix::prefix).toList(),
        Boolean.TRUE.equals(page.isTruncated()),
        page.nextContinuationToken());
  }

  private static ObjectStatus status(S3Object object) {
    return new ObjectStatus(
        object.key(),
        Objects.requireNonNullElse(object.size(), -1L),
        Objects.toString(object.eTag(), ""),
        object.lastModified(),
        "");
  }

  private String remedy() {
    KeyOrder.Trust trust = bucket.options().rangeTrust();
    if (trust == KeyOrder.Trust.NONE) {
      return "Syncs of this store are incomplete; upgrade its server, and report the fault";
    }
    String value = trust == KeyOrder.Trust.FULL && !bucket.options().aws() ? "auto" : "off";
    return "Set "
        + KeyOrder.OPTION
        + "="
        + value
        + ", check again, and reload an existing mount with `cadastre fs load-metadata -R`";
  }
}
