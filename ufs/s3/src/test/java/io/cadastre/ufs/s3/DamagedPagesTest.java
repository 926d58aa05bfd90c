package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.management.ThreadMXBean;
import io.cadastre.ufs.objects.ListPage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.xml.stream.XMLStreamException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pages of listings with random damage, the same ones in every run; each seed is in the message.
 */
class DamagedPagesTest {
  private static final int PAGES = 40_000;

  /** So many at least must pass, or the test would say nothing of what is believed. */
  private static final int BELIEVED = 500;

  private static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";
  private static final String HEAD = "<?xml version=\"1.0\" encoding=\"UTF-8\"?><ListBucketResult>";
  private static final String TAIL = "<IsTruncated>false</IsTruncated></ListBucketResult>";
  private static final List<String> SCRAPS =
      List.of(
          "<",
          ">",
          "&",
          "&#0;",
          "&#x110000;",
          "&lt;",
          "]]>",
          "<![CDATA[",
          "<!--",
          "--",
          "<?x",
          "</",
          "<Contents>",
          "</Contents>",
          "</ListBucketResult>",
          "<!DOCTYPE x>",
          "\u0000",
          "%",
          "\"",
          "99999999999999999999",
          "-1",
          " xmlns:a=\"b\"",
          "<IsTruncated>true</IsTruncated>");

  /** What a parser may take before it has read anything. */
  private static final long FIXED_BYTES = 2L << 20;

  private static final int BYTES_PER_BYTE = 60;

  private static String page(Random random) {
    int objects = random.nextInt(6);
    int prefixes = random.nextInt(4);
    StringBuilder page = new StringBuilder(HEAD);
    page.append("<KeyCount>").append(objects + prefixes).append("</KeyCount>");
    page.append("<EncodingType>url</EncodingType>");
    for (int i = 0; i < objects; i++) {
      page.append("<Contents><Key>dir%2Ffile").append(i).append("</Key>");
      page.append("<LastModified>2026-12-01T10:00:00.000Z</LastModified>");
      page.append("<ETag>&quot;").append(random.nextInt()).append("&quot;</ETag>");
      page.append("<Size>").append(random.nextInt(1_000)).append("</Size></Contents>");
    }
    for (int i = 0; i < prefixes; i++) {
      page.append("<CommonPrefixes><Prefix>dir%2Fsub").append(i);
      page.append("%2F</Prefix></CommonPrefixes>");
    }
    return page.append(TAIL).toString();
  }

  /** One stretch is lost, doubled, or replaced by something else. */
  private static byte[] damaged(String page, Random random) {
    byte[] whole = page.getBytes(StandardCharsets.UTF_8);
    boolean byTags = random.nextBoolean();
    int from = cut(page, byTags, random);
    int to = cut(page, byTags, random);
    ByteArrayOutputStream damaged = new ByteArrayOutputStream();
    damaged.write(whole, 0, Math.min(from, to));
    switch (random.nextInt(4)) {
      case 0 -> damaged.write(whole, Math.min(from, to), 2 * Math.abs(from - to) / 3);
      case 1 -> {
        damaged.write(whole, Math.min(from, to), Math.abs(from - to));
        damaged.write(whole, Math.min(from, to), Math.abs(from - to));
      }
      case 2 ->
          damaged.writeBytes(
              SCRAPS.get(random.nextInt(SCRAPS.size())).getBytes(StandardCharsets.UTF_8));
      default -> {
        byte[] noise = new byte[random.nextInt(8)];
        random.nextBytes(noise);
        damaged.writeBytes(noise);
      }
    }
    damaged.write(whole, Math.max(from, to), whole.length - Math.max(from, to));
    return damaged.toByteArray();
  }

  private static int cut(String page, boolean atTag, Random random) {
    int at = random.nextInt(page.length() + 1);
    int tag = page.indexOf('<', at);
    return atTag && tag >= 0 ? tag : at;
  }

  @Test
  void aDamagedPageIsRefusedOrHoldsAllThatItHeld() {
    List<String> wrong = new ArrayList<>();
    int refused = 0;
    for (int seed = 0; seed < PAGES; seed++) {
      Random random = new Random(seed);
      String whole = page(random);
      byte[] damaged = damaged(whole, random);
      String text = new String(damaged, StandardCharsets.UTF_8);
      try {
        ListPage page = ListPageParser.parse(new ByteArrayInputStream(damaged));
        int told = Integer.parseInt(whole.replaceAll("(?s).*<KeyCount>(\\d+)<.*", "$1"));
        boolean complete = page.objects().size() + page.prefixes().size() >= told;
        // Some stores never tell how many there are; of a page that does not, nothing can be said.
        if (!complete && !page.truncated() && text.contains("<KeyCount>" + told + "</KeyCount>")) {
          wrong.add("seed " + seed + " is taken for complete: " + text);
        }
      } catch (XMLStreamException e) {
        refused++;
      } catch (RuntimeException | Error e) {
        wrong.add("seed " + seed + " ends in " + e + ": " + text);
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(refused).isLessThan(PAGES - BELIEVED);
  }

  @Test
  void everyStoresSpellingIsRead() throws XMLStreamException {
    for (int seed = 0; seed < BELIEVED; seed++) {
      Random random = new Random(seed);
      String plain = page(random);
      assertThat(parse(inStyleOfAStore(plain, random))).as("seed %d", seed).isEqualTo(parse(plain));
    }
  }

  /** Applies some of the spellings of AWS, MinIO, Ceph and S3Proxy. */
  private static String inStyleOfAStore(String page, Random random) {
    String styled = page;
    for (List<String> spelling :
        List.of(
            List.of("&quot;", "&#34;"),
            List.of("\"1.0\" encoding=\"UTF-8\"", "'1.0' encoding='UTF-8'"),
            List.of("<ListBucketResult>", "\n<ListBucketResult xmlns=\"" + NAMESPACE + "\">"),
            List.of("<KeyCount>", "<Name>b</Name><Prefix/><Delimiter></Delimiter><KeyCount>"),
            List.of("</Size>", "</Size><Owner><ID>1</ID><DisplayName/></Owner>"),
            List.of("</Key>", "</Key><StorageClass/>"),
            List.of("</Contents>", "\r\n\t</Contents> "))) {
      styled = random.nextBoolean() ? styled.replace(spelling.get(0), spelling.get(1)) : styled;
    }
    return styled;
  }

  @Test
  void aPageThatLacksEntriesInItsMiddleIsRefused() {
    String entry = "<Contents><Key>k</Key><Size>1</Size></Contents>";
    assertThatThrownBy(() -> parse(HEAD + "<KeyCount>3</KeyCount>" + entry + entry + TAIL))
        .isInstanceOf(XMLStreamException.class)
        .hasMessageContaining("it contains 2 entries but declares 3");
    assertThatThrownBy(() -> parse(HEAD + entry.replace("</Key>", "</Key><Key>l</Key>") + TAIL))
        .isInstanceOf(XMLStreamException.class)
        .hasMessageContaining("two keys");
  }

  private static ListPage parse(String text) throws XMLStreamException {
    return ListPageParser.parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<a>", "<a b='c'>", "<Contents><Key>", "<Contents><Key>k</Key><Size>1</Size></Contents>",
            "&lt;", "x", "<!---->",
        "<?a b?>", "<![CDATA[x]]>", "</a>", "<a xmlns:b='c'/>", "<Contents><Key>&amp;", "<", "\n"
      })
  void whatIsRepeatedWithoutEndTakesNoMoreMemoryThanItsLengthExplains(String scrap) {
    int times = 200_000 / scrap.length();
    for (String before : List.of("", HEAD, HEAD + "<Contents><Key>", HEAD + "<Name>")) {
      byte[] page = (before + scrap.repeat(times)).getBytes(StandardCharsets.UTF_8);
      long allocated =
          assertTimeoutPreemptively(Duration.ofSeconds(20), () -> allocatedByReading(page));
      assertThat(allocated)
          .as("%s%s...", before, scrap)
          .isLessThan(FIXED_BYTES + (long) BYTES_PER_BYTE * page.length);
    }
  }

  private static long allocatedByReading(byte[] page) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThatThrownBy(() -> ListPageParser.parse(new ByteArrayInputStream(page)))
        .isInstanceOf(XMLStreamException.class);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
