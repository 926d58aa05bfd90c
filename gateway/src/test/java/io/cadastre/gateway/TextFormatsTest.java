package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** XML, query strings and continuation tokens. */
class TextFormatsTest {
  private static S3Request request(String target, String host) {
    return S3Request.parse(
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.GET,
            target,
            new DefaultHttpHeaders().set("host", host)),
        "s3.test");
  }

  private static ListRequest list(String query) {
    return ListRequest.parse(request("/b?list-type=2&" + query, "s3.test"));
  }

  @Test
  void keysStayText() {
    int refused =
        RandomInput.refusals(random -> {
          String key = RandomInput.key(random);
          assertThat(Xml.parse(new Xml("A").add("Key", key).toDocument(), "A").text("Key"))
              .isEqualTo(key);
          assertThat(list("prefix=" + URLEncoder.encode(key, UTF_8)).prefix()).isEqualTo(key);
          assertThat(list("continuation-token=" + ListRequest.token(key)).after()).isEqualTo(key);
        });
    assertThat(refused).isZero();
  }

  @Test
  void damagedInputIsAClientError() {
    byte[] xml =
        "<?xml version='1.0'?><A xmlns='n'><B>&amp;&#10;<![CDATA[c]]><!-- d --></B></A>"
            .getBytes(UTF_8);
    assertThat(Xml.parse(xml, "A").text("B")).isEqualTo("&\nc");
    assertThat(RandomInput.refusals(random -> Xml.parse(RandomInput.damage(xml, random), "A")))
        .isPositive();
    byte[] query =
        ("prefix=%C3%BC&max-keys=2147483647&continuation-token=" + ListRequest.token("ü/"))
            .getBytes(UTF_8);
    assertThat(
            RandomInput.refusals(random ->
                list(
                    new String(RandomInput.damage(query, random), ISO_8859_1)
                        .replaceAll("[\\p{Cntrl} ]", "+"))))
        .isPositive();
  }

  @Test
  void timesHaveOneFormat() {
    assertThat(Xml.time(0)).isEqualTo("1970-01-01T00:00:00.000Z");
    assertThat(Xml.time(61_000)).isEqualTo("1970-01-01T00:01:01.000Z");
  }

  @Test
  void xmlIsBounded() {
    for (String inner : List.of("<B/>".repeat(60_000), "<B>".repeat(9) + "</B>".repeat(9))) {
      assertThatThrownBy(() -> Xml.parse(("<A>" + inner + "</A>").getBytes(UTF_8), "A"))
          .hasMessageContaining("too many");
    }
  }

  @Test
  void namespaceDeclarationsAreBoundedButNotTheirTextInKeys() {
    String declarations =
        IntStream.range(0, 1_000).mapToObj(i -> " xmlns:n" + i + "='n'").collect(joining());
    assertThatThrownBy(() -> Xml.parse(("<A" + declarations + "/>").getBytes(UTF_8), "A"))
        .isInstanceOf(S3Error.class)
        .hasMessageContaining("attributes");
    byte[] prefixed = ("<n:A xmlns:n='n'><n:B>" + declarations + "</n:B></n:A>").getBytes(UTF_8);
    assertThat(Xml.parse(prefixed, "A").text("B")).isEqualTo(declarations);
  }

  @Test
  void onlyAHostBelowTheDomainNamesABucket() {
    assertThat(request("/a//b", "my.lake.S3.test:443"))
        .returns("my.lake", S3Request::bucket)
        .returns("a//b", S3Request::key);
    assertThat(request("/a//b", "others3.test"))
        .returns("a", S3Request::bucket)
        .returns("/b", S3Request::key);
  }
}
