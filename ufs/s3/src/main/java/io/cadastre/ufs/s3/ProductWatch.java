package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.S3Product;
import java.util.concurrent.atomic.AtomicReference;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/** Recognizes the server by the responses that a client gets anyway. Thread-safe. */
final class ProductWatch implements ExecutionInterceptor {
  private final AtomicReference<S3Product> product;

  ProductWatch(S3Options options) {
    product =
        new AtomicReference<>(
            options
                .endpoint()
                .map(S3Product::ofEndpoint)
                .orElse(S3Product.OTHER)
                .and(options.product()));
  }

  S3Product product() {
    return product.get();
  }

  @Override
  public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
    product.updateAndGet(known -> known.after(context.httpResponse()::firstMatchingHeader));
  }
}
