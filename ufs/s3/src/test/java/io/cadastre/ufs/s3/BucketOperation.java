package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.util.Set;
import java.util.stream.Collectors;

/** The S3 operations that a {@link MemoryBucket} distinguishes. */
public enum BucketOperation {
  HEAD_BUCKET,
  LIST_OBJECTS,
  LIST_UPLOADS,
  DELETE_OBJECTS,
  HEAD_OBJECT,
  GET_OBJECT,
  PUT_OBJECT,
  COPY_OBJECT,
  DELETE_OBJECT,
  GET_TAGS,
  PUT_TAGS,
  GET_ANNOTATIONS,
  PUT_ANNOTATION,
  CREATE_UPLOAD,
  UPLOAD_PART,
  COPY_PART,
  COMPLETE_UPLOAD,
  ABORT_UPLOAD,
  UNSUPPORTED;

  /** Query parameters that do not select an operation. */
  private static final Set<String> ARGUMENTS =
      Set.of(
          "annotationName",
          "continuation-token",
          "delimiter",
          "encoding-type",
          "fetch-owner",
          "max-annotation-results",
          "max-keys",
          "max-uploads",
          "partNumber",
          "prefix",
          "start-after",
          "x-id");

  static BucketOperation of(Request request) {
    boolean copy = request.header("x-amz-copy-source") != null;
    String selector =
        request.query().keySet().stream()
            .filter(name -> !ARGUMENTS.contains(name))
            .map(name -> "?" + name)
            .collect(Collectors.joining());
    return switch (request.method() + (request.key().isEmpty() ? " /" : " /key") + selector) {
      case "HEAD /" -> HEAD_BUCKET;
      case "GET /", "GET /?list-type" -> LIST_OBJECTS;
      case "GET /?uploads" -> LIST_UPLOADS;
      case "POST /?delete" -> DELETE_OBJECTS;
      case "HEAD /key" -> HEAD_OBJECT;
      case "GET /key" -> GET_OBJECT;
      case "PUT /key" -> copy ? COPY_OBJECT : PUT_OBJECT;
      case "DELETE /key" -> DELETE_OBJECT;
      case "GET /key?tagging" -> GET_TAGS;
      case "PUT /key?tagging" -> PUT_TAGS;
      case "GET /key?annotation" -> GET_ANNOTATIONS;
      case "PUT /key?annotation" -> PUT_ANNOTATION;
      case "POST /key?uploads" -> CREATE_UPLOAD;
      case "PUT /key?uploadId" -> copy ? COPY_PART : UPLOAD_PART;
      case "POST /key?uploadId" -> COMPLETE_UPLOAD;
      case "DELETE /key?uploadId" -> ABORT_UPLOAD;
      default -> UNSUPPORTED;
    };
  }
}
