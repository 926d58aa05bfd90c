package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Seeded input for the parsers. */
final class RandomInput {
  static final int SEEDS = 2_000;

  private static final int[] CHARACTERS =
      "aZ0/ +%&=?#~*.<>]\"'\\\r\n\tü\uFB01\uD83D\uDE00".codePoints().toArray();

  private RandomInput() {}

  static String key(Random random) {
    return random
        .ints(1 + random.nextInt(12), 0, CHARACTERS.length)
        .mapToObj(i -> Character.toString(CHARACTERS[i]))
        .collect(Collectors.joining());
  }

  static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Replaces a few bytes by others, or cuts the input. */
  static byte[] damage(byte[] input, Random random) {
    int at = random.nextInt(input.length);
    int resume =
        random.nextInt(8) == 0 ? input.length : Math.min(input.length, at + 1 + random.nextInt(3));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    output.write(input, 0, at);
    output.writeBytes(
        random.nextBoolean() ? bytes(random, random.nextInt(3)) : key(random).getBytes(UTF_8));
    output.write(input, resume, input.length - resume);
    return output.toByteArray();
  }

  /** Counts the seeds that cause a 4xx. Any other failure fails the test, and names its seed. */
  static int refusals(Consumer<Random> attempt) {
    int refused = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        attempt.accept(new Random(seed));
      } catch (S3Error e) {
        assertThat(e.status()).as("seed %d", seed).isBetween(400, 499);
        refused++;
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    return refused;
  }
}
