package io.cadastre.server.simulation.s3;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Passes the SDK's requests to the run's endpoint, without a socket. Used by simulated threads. */
public final class SimulatedHttpClient implements SdkHttpClient {
  private static Endpoint installed;

  private final Endpoint endpoint = installed;

  /** The other end of all connections. */
  public interface Endpoint {
    /**
     * Called on the sender's thread.
     *
     * @param response fails if either side closes the connection
     */
    void send(Request request, CompletableFuture<Answer> response);
  }

  SimulatedHttpClient() {}

  /** Sets the endpoint of the clients that are built from now on. */
  public static void install(Endpoint endpoint) {
    installed = endpoint;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    CompletableFuture<Answer> response = new CompletableFuture<>();
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        endpoint.send(decode(request), response);
        try {
          return encode(response.get());
        } catch (ExecutionException e) {
          throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
      }

      @Override
      public void abort() {
        response.completeExceptionally(new IOException("Request aborted"));
      }
    };
  }

  private static Request decode(HttpExecuteRequest request) throws IOException {
    SdkHttpRequest head =
        request.httpRequest().toBuilder()
            .putHeader("Host", request.httpRequest().getUri().getAuthority())
            .build();
    byte[] body =
        request.contentStreamProvider().isPresent()
            ? request.contentStreamProvider().get().newStream().readAllBytes()
            : new byte[0];
    return Request.of(head.method().name(), head.getUri(), head.headers(), body);
  }

  private static HttpExecuteResponse encode(Answer answer) {
    SdkHttpResponse.Builder head = SdkHttpResponse.builder().statusCode(answer.status());
    answer.headers().forEach(head::putHeader);
    HttpExecuteResponse.Builder response = HttpExecuteResponse.builder().response(head.build());
    if (answer.body().length > 0) {
      response.responseBody(AbortableInputStream.create(new ByteArrayInputStream(answer.body())));
    }
    return response.build();
  }

  @Override
  public void close() {}
}
