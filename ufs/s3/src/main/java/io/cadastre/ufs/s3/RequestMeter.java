package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.StoreRequests.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.HeadBucketRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartCopyRequest;

/**
 * Counts each attempt of each request as it goes out, and notes for the call it belongs to what
 * came of it. Called by the SDK on the threads of callers; thread-safe.
 */
final class RequestMeter implements ExecutionInterceptor {
  /** Where a call's {@link Attempts} travel. */
  static final ExecutionAttribute<Attempts> ATTEMPTS =
      new ExecutionAttribute<>("io.cadastre.ufs.s3.attempts");

  private final Map<Kind, LongAdder> sent = new EnumMap<>(Kind.class);

  private final Consumer<RequestCause> listener;

  RequestMeter() {
    this(cause -> {});
  }

  RequestMeter(Consumer<RequestCause> listener) {
    this.listener = listener;
    for (Kind kind : Kind.values()) {
      sent.put(kind, new LongAdder());
    }
  }

  /** The attempts of one call. Used by its thread. */
  static final class Attempts {
    private final RequestCause cause;
    private int open;
    private int throttled;

    Attempts(RequestCause cause) {
      this.cause = cause;
    }

    /** Whether each ambiguous attempt got status 503. */
    boolean onlyThrottled() {
      return open == throttled;
    }

    /** Whether some attempt of a call that failed may have been carried out. */
    boolean ambiguous() {
      return open > 0;
    }
  }

  StoreRequests counts() {
    Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    sent.forEach((kind, adder) -> counts.put(kind, adder.sum()));
    return new StoreRequests(counts);
  }

  @Override
  public void beforeTransmission(
      Context.BeforeTransmission context, ExecutionAttributes attributes) {
    Attempts attempts = attributes.getAttribute(ATTEMPTS);
    sent.get(kind(context.request())).increment();
    listener.accept(attempts == null ? RequestCause.CHANGE : attempts.cause);
    if (attempts != null) {
      attempts.open++;
    }
  }

  @Override
  public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
    Attempts attempts = attributes.getAttribute(ATTEMPTS);
    if (attempts != null && S3Errors.isRefusal(context.httpResponse().statusCode())) {
      attempts.open--;
    } else if (attempts != null
        && context.httpResponse().statusCode() == HttpStatusCode.SERVICE_UNAVAILABLE) {
      attempts.throttled++;
    }
  }

  private static Kind kind(SdkRequest request) {
    if (request instanceof ListObjectsV2Request) {
      return Kind.LIST;
    } else if (request instanceof HeadObjectRequest || request instanceof HeadBucketRequest) {
      return Kind.HEAD;
    } else if (request instanceof GetObjectRequest || request instanceof GetObjectTaggingRequest) {
      return Kind.GET;
    } else if (request instanceof PutObjectRequest
        || request instanceof CreateMultipartUploadRequest
        || request instanceof CompleteMultipartUploadRequest) {
      return Kind.PUT;
    } else if (request instanceof CopyObjectRequest || request instanceof UploadPartCopyRequest) {
      return Kind.COPY;
    } else if (request instanceof DeleteObjectRequest
        || request instanceof DeleteObjectsRequest
        || request instanceof AbortMultipartUploadRequest) {
      return Kind.DELETE;
    }
    return Kind.OTHER;
  }
}
