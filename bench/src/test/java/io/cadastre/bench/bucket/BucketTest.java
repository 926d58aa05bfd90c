package io.cadastre.bench.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.FileStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BucketTest {
  private final ComputedKeys keys = new ComputedKeys(2_995, 5, 10, 90);
  private final List<String> all = LongStream.range(0, keys.files()).mapToObj(keys::key).toList();

  @Test
  void keysAreSortedAndOneTableHasItsShare() {
    assertThat(all).isSorted().doesNotHaveDuplicates();
    assertThat(all).filteredOn(key -> key.startsWith("table0002/")).hasSize(2_700);
    assertThat(keys.directories()).isEqualTo(5 + 300);
  }

  @Test
  void tooFewFilesForTheTablesAreRefused() {
    assertThatThrownBy(() -> new ComputedKeys(100, 200, 50, 0))
        .hasMessageContaining("partitions per table");
  }

  @Test
  void pagesContinueWithoutGapOrOverlap() {
    String page = ListPages.page(keys, Map.of("start-after", all.get(6))).xml();
    List<String> listed = new ArrayList<>(values(page, "Key"));
    while (values(page, "IsTruncated").equals(List.of("true"))) {
      String token = values(page, "NextContinuationToken").get(0);
      page = ListPages.page(keys, Map.of("continuation-token", token)).xml();
      listed.addAll(values(page, "Key"));
    }
    assertThat(listed).isEqualTo(all.subList(7, all.size()));
  }

  @Test
  void delimiterGroupsTheKeysAfterTheStart() {
    String page = ListPages.page(keys, Map.of("delimiter", "/", "start-after", "table0002/")).xml();
    assertThat(values(page, "Prefix")).containsExactly("table0003/", "table0004/");
    assertThat(values(page, "Key")).isEmpty();
  }

  @Test
  void injectedErrorsNeverLookLikeAPage() throws Exception {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try (BucketServer server = new BucketServer(keys, 0, BucketServer.Latency.NONE, 100)) {
      URI list = URI.create("http://127.0.0.1:" + server.port() + "/lake?list-type=2");
      for (int i = 0; i < 20; i++) {
        try {
          assertThat(get(http, list).statusCode()).isIn(500, 503);
        } catch (IOException e) {
          assertThat(e).hasMessageContaining("content-length");
        }
      }
      assertThat(get(http, list.resolve("/metrics")).body()).isEqualTo("requests 20\nerrors 20\n");
    }
  }

  @Test
  void comparisonFindsAWrongSizeAndMissingFiles() {
    MountComparison comparison = new MountComparison(keys, "/lake");
    FileStatus.Builder file = FileStatus.newBuilder();
    comparison.add(file.setPath("/lake/" + all.get(0)).setSize(keys.size(0)).build());
    assertThat(comparison.difference().orElseThrow()).contains("but found 1 and 0");
    comparison.add(file.setPath("/lake/" + all.get(1)).setSize(-1).build());
    assertThat(comparison.difference().orElseThrow()).contains(all.get(1) + " has -1 bytes");
  }

  private static HttpResponse<String> get(HttpClient http, URI uri)
      throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  private static List<String> values(String xml, String element) {
    return Pattern.compile("<" + element + ">([^<]*)<")
        .matcher(xml)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
