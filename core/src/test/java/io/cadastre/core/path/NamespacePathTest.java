package io.cadastre.core.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is refused; the rules themselves are tested through a master, in `BadPathsTest`. */
class NamespacePathTest {
  private static final int MEGABYTE = 1 << 20;

  @Test
  void pathsOfAnyDepthBehaveAsTheirListsOfNames() {
    String[] choices = {"a", "a-b", "ab", "a\u0001", "\uFFFD", "\uD83D\uDE00"};
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      List<String> one = new ArrayList<>();
      random.ints(random.nextInt(70), 0, choices.length).forEach(i -> one.add(choices[i]));
      int cut = random.nextInt(one.size() + 1);
      List<String> other = new ArrayList<>(one.subList(0, cut));
      NamespacePath parsed = NamespacePath.of("/" + String.join("//", one));
      NamespacePath built = parsed.ancestor(cut);
      for (int i = random.nextInt(4); i > 0; i--) {
        other.add(choices[random.nextInt(choices.length)]);
        built = built.child(other.get(other.size() - 1));
      }

      assertThat(IntStream.range(0, built.depth()).mapToObj(built::component)).isEqualTo(other);
      assertThat(IntStream.range(0, parsed.depth()).mapToObj(parsed::component)).isEqualTo(one);
      assertThat(built).isEqualTo(NamespacePath.of("/" + String.join("/", other)));
      String[] left = one.toArray(String[]::new);
      String[] right = other.toArray(String[]::new);
      int differs = Arrays.mismatch(left, right);
      assertThat(parsed.commonAncestor(built))
          .isEqualTo(parsed.ancestor(differs < 0 ? left.length : differs));
      assertThat(Integer.signum(parsed.compareTo(built)))
          .isEqualTo(Integer.signum(Arrays.compare(left, right, NamespacePath::compareNames)));
    }
  }

  @Test
  void aRefusalDoesNotRepeatAPathOfMegabytes() {
    for (String path :
        new String[] {"a".repeat(MEGABYTE), "/" + "a".repeat(MEGABYTE), "\n".repeat(MEGABYTE)}) {
      assertThatThrownBy(() -> NamespacePath.of(path))
          .isInstanceOfSatisfying(
              MetadataException.class,
              e -> {
                assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PATH);
                assertThat(e.context().get("path")).hasSizeLessThan(300);
              });
    }
  }
}
