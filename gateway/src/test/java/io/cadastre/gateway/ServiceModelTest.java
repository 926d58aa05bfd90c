package io.cadastre.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Request;

/**
 * A new SDK fails this test until each of its new operations, headers and parameters is decided.
 */
class ServiceModelTest {
  private static final Path DECISIONS = Path.of("src/test/resources/s3-decisions.txt");

  @Test
  void everythingThatTheSdkCanSendHasADecision() throws IOException, ReflectiveOperationException {
    Set<String> actual = new TreeSet<>();
    for (Class<?> request : requests()) {
      String name = request.getSimpleName().replaceFirst("Request$", "");
      Optional<S3Operation> operation =
          Arrays.stream(S3Operation.values()).filter(known -> known.name().equals(name)).findAny();
      actual.add(line("operation", name, operation.isPresent() ? "accepted" : "refused"));
      if (operation.isPresent()) {
        SdkPojo builder = (SdkPojo) request.getMethod("builder").invoke(null);
        builder
            .sdkFields()
            .forEach(field -> decision(operation.get(), field).ifPresent(actual::add));
      }
    }

    assertThat(actual)
        .as("decide what the gateway does with each new line, and then add it to %s", DECISIONS)
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(DECISIONS));
  }

  private static Class<?>[] requests() {
    return Stream.of(S3Client.class.getMethods())
        .flatMap(method -> Stream.of(method.getParameterTypes()))
        .filter(S3Request.class::isAssignableFrom)
        .distinct()
        .toArray(Class<?>[]::new);
  }

  private static Optional<String> decision(S3Operation operation, SdkField<?> field) {
    String name = field.locationName();
    return switch (field.location()) {
      case HEADER -> Optional.of(line("header", name.toLowerCase(Locale.ROOT), ofHeader(name)));
      case QUERY_PARAM ->
          Optional.of(
              line(
                  "parameter",
                  operation + "?" + name,
                  operation.takes(name) ? "accepted" : "refused"));
      default -> Optional.empty();
    };
  }

  private static String ofHeader(String name) {
    try {
      if (Checksums.isValue(name)) {
        Checksums.ofHeader(name);
      }
      boolean forwarded =
          !ForwardedHeaders.toStore(new DefaultHttpHeaders().set(name, "value")).isEmpty();
      return forwarded ? "forwarded" : "consumed";
    } catch (S3Error e) {
      return "refused";
    }
  }

  private static String line(String kind, String name, String decision) {
    return String.join(" ", kind, name, decision);
  }
}
