package io.cadastre.gateway;

import java.util.Set;

/**
 * The calls that the gateway accepts, under S3's names. S3 selects a call by its parameters, so a
 * request with an unknown parameter matches none: {@code PUT key?acl} is never a PutObject.
 */
enum S3Operation {
  ListBuckets("GET /", "", "prefix max-buckets continuation-token bucket-region"),
  HeadBucket("HEAD /bucket", "", ""),
  CreateBucket("PUT /bucket", "", ""),
  GetBucketLocation("GET /bucket", "location", ""),
  GetBucketVersioning("GET /bucket", "versioning", ""),
  ListObjects("GET /bucket", "", "prefix delimiter max-keys encoding-type marker"),
  ListObjectsV2(
      "GET /bucket",
      "list-type",
      "prefix delimiter max-keys encoding-type start-after continuation-token fetch-owner"),
  ListObjectVersions(
      "GET /bucket",
      "versions",
      "prefix delimiter max-keys encoding-type key-marker version-id-marker"),
  ListMultipartUploads(
      "GET /bucket",
      "uploads",
      "prefix delimiter max-uploads encoding-type key-marker upload-id-marker"),
  DeleteObjects("POST /bucket", "delete", ""),
  GetObject("GET /bucket/key", "", S3Operation.READ_PARAMETERS),
  HeadObject("HEAD /bucket/key", "", S3Operation.READ_PARAMETERS),
  GetObjectAttributes("GET /bucket/key", "attributes", "versionId"),
  GetObjectTagging("GET /bucket/key", "tagging", "versionId"),
  PutObjectTagging("PUT /bucket/key", "tagging", "versionId"),
  DeleteObjectTagging("DELETE /bucket/key", "tagging", "versionId"),
  PutObject("PUT /bucket/key", "", ""),
  CopyObject("PUT /bucket/key from source", "", ""),
  DeleteObject("DELETE /bucket/key", "", "versionId"),
  CreateMultipartUpload("POST /bucket/key", "uploads", ""),
  UploadPart("PUT /bucket/key", "uploadId partNumber", ""),
  UploadPartCopy("PUT /bucket/key from source", "uploadId partNumber", ""),
  ListParts("GET /bucket/key", "uploadId", "max-parts part-number-marker encoding-type"),
  CompleteMultipartUpload("POST /bucket/key", "uploadId", ""),
  AbortMultipartUpload("DELETE /bucket/key", "uploadId", "");

  private static final String READ_PARAMETERS =
      "versionId partNumber response-cache-control response-content-disposition response-content-encoding"
          + " response-content-language response-content-type response-expires";

  private final String shape;
  private final Set<String> required;
  private final Set<String> allowed;

  S3Operation(String shape, String required, String optional) {
    this.shape = shape;
    this.required = words(required);
    this.allowed = words(required + " " + optional);
  }

  private static Set<String> words(String text) {
    return text.isBlank() ? Set.of() : Set.of(text.strip().split(" "));
  }

  static S3Operation of(S3Request request) {
    String target =
        !request.key().isEmpty() ? "/bucket/key" : request.bucket().isEmpty() ? "/" : "/bucket";
    String shape =
        request.head().method()
            + " "
            + target
            + (request.headers().contains(ForwardedHeaders.COPY_SOURCE) ? " from source" : "");
    Set<String> given = request.operationQuery().keySet();
    for (S3Operation operation : values()) {
      if (operation.shape.equals(shape)
          && given.containsAll(operation.required)
          && given.stream().allMatch(operation::takes)) {
        return operation;
      }
    }
    throw S3Error.unsupported(
        shape
            + (given.isEmpty() ? "" : " with the parameters " + given)
            + ". Send this call to the store");
  }

  boolean takes(String parameter) {
    return allowed.contains(parameter);
  }

  boolean deletes() {
    return this == DeleteObject || this == DeleteObjects;
  }

  /** Whether the call has a document as its body, which its checksums describe. */
  boolean sendsDocument() {
    return this == DeleteObjects || this == PutObjectTagging;
  }

  boolean takesAcl() {
    return this == PutObject || this == CopyObject || this == CreateMultipartUpload;
  }

  /** Whether the call can change a listing, and so needs a write lease. */
  boolean changesKeys() {
    return switch (this) {
      case PutObject, CopyObject, DeleteObject, DeleteObjects, CompleteMultipartUpload -> true;
      default -> false;
    };
  }
}
