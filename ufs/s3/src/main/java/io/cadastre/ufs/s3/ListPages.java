package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.S3Product;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.Abortable;

/**
 * Takes the pages of listings off the wire before the SDK reads them: it makes a tree and then
 * objects of its own of each body, which is most of what a listing costs. The SDK still signs,
 * sends, retries and reads errors. Called by it on the threads of callers; thread-safe.
 */
final class ListPages implements ExecutionInterceptor {
  /** Where the page of a call travels back. */
  static final ExecutionAttribute<Taken> TAKEN =
      new ExecutionAttribute<>("io.cadastre.ufs.s3.page");

  /** What is left for the SDK to read. */
  private static final byte[] NOTHING = "<ListBucketResult/>".getBytes(StandardCharsets.UTF_8);

  /** The page of the last attempt of one call. Used by its thread. */
  static final class Taken {
    private ListPage page;

    ListPage page() {
      return page;
    }
  }

  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    Taken taken = attributes.getAttribute(TAKEN);
    if (taken == null
        || !context.httpResponse().isSuccessful()
        || context.responseBody().isEmpty()) {
      return context.responseBody();
    }
    ListPage page = read(context.responseBody().get());
    if (S3Product.isCeph(context.httpResponse()::firstMatchingHeader)) {
      List<ObjectStatus> objects =
          page.objects().stream().map(ObjectStatus::identifiedByEtag).toList();
      page = new ListPage(objects, page.prefixes(), page.truncated(), page.nextToken());
    }
    taken.page = page;
    return Optional.of(new ByteArrayInputStream(NOTHING));
  }

  private static ListPage read(InputStream body) {
    try (body) {
      return parse(body);
    } catch (XMLStreamException e) {
      // A body that breaks off is asked for again, one that is no listing is not.
      if (e.getNestedException() instanceof IOException cut) {
        throw SdkClientException.create("The store's response was cut off", cut);
      }
      throw SdkClientException.create(
          "The store's response is not a valid listing page: "
              + e.getMessage().replace("\n", ", "));
    } catch (IOException e) {
      throw SdkClientException.create("The store's response cannot be read", e);
    }
  }

  private static ListPage parse(InputStream body) throws XMLStreamException {
    try {
      return ListPageParser.parse(body);
    } catch (XMLStreamException e) {
      // Closing would read the rest, which may have no end.
      if (body instanceof Abortable connection) {
        connection.abort();
      }
      throw e;
    }
  }
}
