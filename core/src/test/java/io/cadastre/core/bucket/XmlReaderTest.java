package io.cadastre.core.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class XmlReaderTest {
  private static final List<String> VALID =
      List.of(
          "a",
          " ",
          "\t",
          "\r",
          "\n",
          "\r\n",
          "\n  ",
          "&#13;",
          "&#xA;",
          "&#9;",
          "&amp;",
          "&lt;",
          "&gt;",
          "&quot;",
          "&apos;",
          "&#x1F600;",
          "\ud83d\ude00",
          "\u00fc",
          "\u007f",
          "\u0085",
          "\u2028",
          "\ufeff",
          "\ufffd",
          "]",
          "<![CDATA[\r\n<&]]]>",
          "<!-- c -->",
          "<?p i?>");

  private final XMLInputFactory jdk = XMLInputFactory.newDefaultFactory();

  private static String text(byte[] document) throws XMLStreamException {
    XmlReader reader = new XmlReader(new ByteArrayInputStream(document));
    reader.nextChild();
    String text = reader.text();
    reader.finish();
    return text;
  }

  private static void skip(String document) throws XMLStreamException {
    XmlReader reader = new XmlReader(new ByteArrayInputStream(document.getBytes(UTF_8)));
    reader.nextChild();
    reader.skip();
    reader.finish();
  }

  private void assertReadAsByTheJdk(String content) {
    String document = "<Key>" + content + "</Key>";
    Optional<String> expected;
    try {
      XMLStreamReader reader = jdk.createXMLStreamReader(new StringReader(document));
      reader.nextTag();
      expected = Optional.of(reader.getElementText());
    } catch (XMLStreamException e) {
      expected = Optional.empty();
    }
    try {
      assertThat(Optional.of(text(document.getBytes(UTF_8)))).isEqualTo(expected);
    } catch (XMLStreamException e) {
      assertThat(expected).as(e.getMessage()).isEmpty();
    }
  }

  @Test
  void eachCharacterIsReadOrRefusedAsByTheJdk() {
    IntStream.concat(
            IntStream.range(0, 0x200),
            IntStream.of(0xd7ff, 0xd800, 0xdfff, 0xe000, 0xfffe, 0xffff, 0x10000, 0x10ffff))
        .forEach(code -> {
          assertReadAsByTheJdk("a&#" + code + ";b");
          if (Character.getType(code) != Character.SURROGATE) {
            assertReadAsByTheJdk("a" + Character.toString(code) + "b");
          }
        });
  }

  @Test
  void textIsReadAsByTheJdkAcrossTheParsersBuffers() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      int parts = i % 4 == 0 ? 3_000 : 4;
      assertReadAsByTheJdk(
          random.ints(parts, 0, VALID.size()).mapToObj(VALID::get).collect(joining()));
    }
  }

  @Test
  void aByteOrderMarkIsSkippedAndADeclaredEncodingIgnored() throws XMLStreamException {
    String document = "\ufeff<?xml version='1.0' encoding='ISO-8859-1'?><Key>\u00fc</Key>";
    assertThat(text(document.getBytes(UTF_8))).isEqualTo("\u00fc");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<Key>\u00c0\u00af</Key>",
        "<Key>\u00fc</Key>",
        "<Key>&e;</Key>",
        "<Key>a</Key><Key>b</Key>",
        "<Key>a</Key>b",
        "<!DOCTYPE Key><Key>a</Key>",
        "<!DOCTYPE Key [<!ENTITY e 'a'>]><Key>&e;</Key>"
      })
  void invalidUtf8AndDtdsAndTrailingContentAreRefused(String bytes) {
    assertThatThrownBy(() -> text(bytes.getBytes(ISO_8859_1)))
        .isInstanceOf(XMLStreamException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"<n%d/>", "<a n%d=''/>", "<a xmlns:n%d='n'/>", "<a xmlns='n%d'/>", "<?n%d?>"})
  void theNumberOfNamesIsBounded(String format) {
    String children = IntStream.range(0, 200).mapToObj(format::formatted).collect(joining());
    assertThatThrownBy(() -> skip("<a>" + children + "</a>"))
        .hasMessage("it has more than 128 different names");
  }

  @Test
  void anEndlessTagIsNotReadToItsEnd() {
    String declarations =
        IntStream.range(0, 100_000).mapToObj(" xmlns:n%d='n'"::formatted).collect(joining());
    assertThatThrownBy(() -> skip("<a" + declarations + "/>"))
        .hasMessage("a tag or text is longer than 65536 characters");
  }
}
