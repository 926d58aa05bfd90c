package io.cadastre.ufs.s3;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.HangingPages;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import javax.xml.stream.XMLStreamException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListPageParserTest {
  private static final String HEAD =
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
          + "<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">";

  private static final String TAIL = "<IsTruncated>false</IsTruncated></ListBucketResult>";

  private static ListPage parse(String text) throws XMLStreamException {
    return ListPageParser.parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static ListPage page(String inside) throws XMLStreamException {
    return parse(HEAD + inside + TAIL);
  }

  private static String object(String inside) {
    return "<Contents>" + inside + "</Contents>";
  }

  @Test
  void allThatIsWantedIsReadAndTheRestPassedOver() throws XMLStreamException {
    ListPage page =
        parse(
            HEAD
                + """

                  <Name>bucket</Name><Prefix>a/</Prefix><StartAfter/>
                  <IsTruncated> true </IsTruncated>
                  <NextContinuationToken>1/abc+=&amp;</NextContinuationToken>
                  <Contents>
                    <Key>a/\u00fc \ud83d\ude00 &lt;&#x41;&gt; %41+</Key>
                    <LastModified>2026-11-29T10:15:30.999Z</LastModified>
                    <ETag>&quot;c4ca&quot;</ETag>
                    <ChecksumAlgorithm>CRC32</ChecksumAlgorithm><ChecksumAlgorithm>X</ChecksumAlgorithm>
                    <Size>12345678901</Size>
                    <Owner><ID>me</ID><Key>not this</Key></Owner>
                    <StorageClass>GLACIER</StorageClass>
                    <RestoreStatus><IsRestoreInProgress>false</IsRestoreInProgress></RestoreStatus>
                  </Contents>
                  <Contents><Key><![CDATA[a/<b>]]>&amp;c</Key><Size>0</Size></Contents>
                  <CommonPrefixes><Prefix>a/d/</Prefix></CommonPrefixes>
                  <CommonPrefixes><Prefix>a/e/</Prefix></CommonPrefixes></ListBucketResult>
                """);
    assertThat(page)
        .isEqualTo(
            new ListPage(
                List.of(
                    new ObjectStatus(
                        "a/\u00fc \ud83d\ude00 <A> %41+",
                        12345678901L, "\"c4ca\"", Instant.parse("2026-11-29T10:15:30Z"), "GLACIER"),
                    new ObjectStatus("a/<b>&c", 0, "", null, "")),
                List.of("a/d/", "a/e/"),
                true,
                "1/abc+=&"));
  }

  @Test
  void keysInTheEncodingOfUrlsAreDecodedWhereverThePageSaysSo() throws XMLStreamException {
    ListPage page =
        page(
            object("<Key>a%2Fb+c%2B%01</Key><Size>1</Size>")
                + "<CommonPrefixes><Prefix>a%2Fd%2F</Prefix></CommonPrefixes>"
                + "<EncodingType>url</EncodingType>");
    assertThat(page.objects()).extracting(ObjectStatus::key).containsExactly("a/b c+\u0001");
    assertThat(page.objects()).extracting(ObjectStatus::size).containsExactly(1L);
    assertThat(page.prefixes()).containsExactly("a/d/");
  }

  @Test
  void aKeyIsDecodedAsByTheJdk() throws XMLStreamException {
    Random random = new Random(1);
    List<String> parts = List.of("a", "%", "%3D", "%7f", "%2", "%25", "+", "%C3%BC", "%80", "-1");
    for (int i = 0; i < 5_000; i++) {
      String key = random.ints(4, 0, parts.size()).mapToObj(parts::get).collect(joining());
      String xml =
          "<EncodingType>url</EncodingType>" + object("<Key>" + key + "</Key><Size>1</Size>");
      String expected;
      try {
        expected = URLDecoder.decode(key, StandardCharsets.UTF_8);
      } catch (IllegalArgumentException e) {
        assertThatThrownBy(() -> page(xml)).as(key).isInstanceOf(XMLStreamException.class);
        continue;
      }
      assertThat(page(xml).objects().get(0).key()).as(key).isEqualTo(expected);
    }
  }

  @Test
  void aPageOfSeveralMegabytesIsReadWhole() throws XMLStreamException {
    String key = "%C3%BC".repeat(512);
    assertThat(page(object("<Key>" + key + "</Key><Size>1</Size>").repeat(1_000)).objects())
        .hasSize(1_000);
  }

  @Test
  void aPageWithoutBoundsIsRefused() {
    assertThatThrownBy(() -> page("<Other/>".repeat(2 << 20)))
        .isInstanceOf(XMLStreamException.class)
        .hasMessageContaining("it is longer than");
  }

  @Test
  void withoutMemoryForItsBodyAPageIsParsedAsItArrives() throws Exception {
    String objects = object("<Key>a</Key><Size>1</Size>").repeat(1_000);
    ListPage buffered = page(objects);
    InputStream broken = InputStream.nullInputStream();
    broken.close();
    InputStream cutOff =
        new SequenceInputStream(
            new ByteArrayInputStream((HEAD + objects).getBytes(StandardCharsets.UTF_8)), broken);

    HangingPages others = new HangingPages();
    try (others) {
      assertThat(page(objects)).isEqualTo(buffered);
      aPageWithoutBoundsIsRefused();
      assertThatThrownBy(() -> parse(HEAD + objects)).isInstanceOf(XMLStreamException.class);
      assertThatThrownBy(() -> ListPageParser.parse(cutOff))
          .isInstanceOfSatisfying(
              XMLStreamException.class,
              e -> assertThat(e.getNestedException()).isInstanceOf(IOException.class));
    }
  }

  @Test
  void anElementWithManyNamespaceDeclarationsIsRefused() {
    StringBuilder element = new StringBuilder("<!-- unusual --><Other");
    for (int i = 0; i < 1_000; i++) {
      element.append(" xmlns:n").append(i).append("='n'");
    }
    assertThatThrownBy(() -> page(element + "/><IsTruncated>false</IsTruncated>"))
        .isInstanceOf(XMLStreamException.class)
        .hasMessageContaining("attributes");
  }

  @Test
  void anEmptyPageIsOne() throws XMLStreamException {
    assertThat(page("<KeyCount>0</KeyCount>"))
        .isEqualTo(new ListPage(List.of(), List.of(), false, null));
  }

  @ParameterizedTest
  @CsvSource({
    "2026-11-29T10:15:30Z, 2026-11-29T10:15:30Z",
    "2024-02-29T23:59:59.123456Z, 2024-02-29T23:59:59Z",
    "2400-02-29T01:02:03.000Z, 2400-02-29T01:02:03Z",
    "1969-12-31T23:59:59.9Z, 1969-12-31T23:59:59Z",
    "2026-11-29T10:15:30+02:00, 2026-11-29T08:15:30Z"
  })
  void timesAreReadToTheSecond(String written, Instant meant) throws XMLStreamException {
    String key = "<Key>k</Key><Size>1</Size><LastModified>" + written + "</LastModified>";
    assertThat(page(object(key)).objects().get(0).modified()).isEqualTo(meant);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-02-30T10:15:30Z",
        "2026-11-29T24:15:30Z",
        "2026-11-29 10:15:30Z",
        "2026-11-29T10:15:30.Zebra",
        "yesterday",
        ""
      })
  void whatIsNoTimeIsRefused(String written) {
    String key = "<Key>k</Key><Size>1</Size><LastModified>" + written + "</LastModified>";
    assertThatThrownBy(() -> page(object(key)))
        .isInstanceOf(XMLStreamException.class)
        .hasMessageContaining("invalid time '" + written + "'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{}",
        "<html><body>Welcome</body></html>",
        "<Error><Code>InternalError</Code></Error>",
        HEAD,
        HEAD + "<Contents><Key>a</Key></Contents>",
        HEAD + "<Contents><Key>a</Key>" + TAIL,
        HEAD + "<Contents><Size>1</Size></Contents>" + TAIL,
        HEAD + "<Contents><Key>a</Key></Contents>" + TAIL,
        HEAD + "<Contents><Key>a</Key><Size>-1</Size></Contents>" + TAIL,
        HEAD + "<CommonPrefixes/>" + TAIL,
        HEAD + "<Contents><Key>a<b/></Key></Contents>" + TAIL,
        HEAD + "<Contents><Key>a</Key><Size>x</Size></Contents>" + TAIL,
        HEAD
            + "<EncodingType>url</EncodingType><Contents><Key>%x</Key><Size>1</Size></Contents>"
            + TAIL,
        HEAD + TAIL + "<more/>",
        HEAD + "</ListBucketResult>",
        HEAD + "<IsTruncated>perhaps</IsTruncated></ListBucketResult>",
        "<!DOCTYPE a [<!ENTITY e SYSTEM"
            + " \"file:///etc/passwd\">]><ListBucketResult><Contents><Key>&e;</Key></Contents>"
            + TAIL
      })
  void whatIsNoWholePageIsRefused(String body) {
    assertThatThrownBy(() -> parse(body)).isInstanceOf(XMLStreamException.class);
  }
}
