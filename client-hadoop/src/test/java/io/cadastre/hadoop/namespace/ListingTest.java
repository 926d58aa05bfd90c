package io.cadastre.hadoop.namespace;

import static io.cadastre.hadoop.http.SocketServer.HANG_UP;
import static io.cadastre.hadoop.http.SocketServer.STATUS;
import static io.cadastre.hadoop.http.SocketServer.blocks;
import static io.cadastre.hadoop.http.SocketServer.chunked;
import static io.cadastre.hadoop.http.SocketServer.end;
import static io.cadastre.hadoop.http.SocketServer.entries;
import static io.cadastre.hadoop.http.SocketServer.error;
import static io.cadastre.hadoop.http.SocketServer.listing;
import static io.cadastre.hadoop.http.SocketServer.unfinished;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.SocketServer;
import io.cadastre.hadoop.namespace.ListedEntry.Style;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Listings that break off, or outlast their view. */
@Needs(Tool.JAVA_17)
class ListingTest {
  private static final Path TABLE = new Path("/t");

  private SocketServer master;

  @AfterEach
  void stop() throws IOException {
    master.close();
  }

  private void respondWith(String... responses) throws IOException {
    Iterator<String> next = List.of(responses).iterator();
    master = new SocketServer(request -> next.next());
  }

  private static String errorLine(String code) {
    return "{\"error\":{\"code\":\"" + code + "\",\"message\":\"no\",\"retry\":\"never\"}}\n";
  }

  private List<String> names() throws IOException {
    List<String> names = new ArrayList<>();
    RemoteIterator<LocatedFileStatus> files = master.fileSystem().listFiles(TABLE, true);
    while (files.hasNext()) {
      names.add(files.next().getPath().getName());
    }
    return names;
  }

  @Test
  void aFileWithoutASizeIsNotTakenForAnEmptyOne() throws IOException {
    respondWith(
        SocketServer.response(200, "{\"path\":\"/t\",\"type\":\"file\",\"mode\":\"0644\"}"));
    var files = master.fileSystem();

    assertThatThrownBy(() -> files.getFileStatus(TABLE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("has no size");
  }

  @Test
  void anIteratorResumesAfterItsLastEntry() throws IOException {
    String longer = blocks(entries(2, 1501));
    respondWith(
        chunked(blocks(entries(0, 2) + errorLine("VIEW_EXPIRED"))),
        unfinished(longer.substring(0, longer.length() - 8)) + HANG_UP,
        unfinished(blocks(entries(1500, 1502))) + HANG_UP,
        chunked(blocks(entries(1502, 1503) + errorLine("UNAUTHENTICATED"))),
        chunked(listing(1503, 1503)));

    assertThat(names()).isEqualTo(IntStream.range(0, 1503).mapToObj(String::valueOf).toList());
    assertThat(master.requests)
        .extracting(request ->
            request.target().replaceAll(".*recursive=true(&syncInterval=-1&after=%2Ft%2F)?", ""))
        .containsExactly("", "1", "1499", "1501", "1502");
  }

  @Test
  void aDirectoryThatVanishesDuringItsListingIsNotReportedAsAbsent() throws IOException {
    respondWith(unfinished(blocks(entries(0, 2))) + HANG_UP, error(404, "NOT_FOUND", "never"));

    assertThatThrownBy(this::names)
        .isNotInstanceOf(FileNotFoundException.class)
        .hasMessageStartingWith("The listing of /t was cut off after 2 entries");
  }

  @Test
  void aListingIsNotResumedAfterAFinalErrorOrALostEntry() throws IOException {
    respondWith(
        chunked(blocks(entries(0, 2) + errorLine("PERMISSION_DENIED"))),
        chunked(blocks(entries(0, 2) + end(3))));

    assertThatThrownBy(this::names).hasRootCauseMessage("no");
    assertThatThrownBy(this::names).hasRootCauseMessage("The master has sent 3 entries");
    assertThat(master.requests).hasSize(2);
  }

  @Test
  void theListingOfAFileIsCompleteWithTheFile() throws IOException {
    respondWith(unfinished(blocks(STATUS)) + HANG_UP);

    assertThat(names()).containsExactly("t");
  }

  @Test
  void listStatusStartsAgainSoThatItShowsOneState() throws IOException {
    respondWith(chunked(blocks(entries(0, 2) + errorLine("VIEW_EXPIRED"))), chunked(listing(1, 4)));
    var configuration = SocketServer.configuration(master.address());
    configuration.set(Settings.TIMEOUT, "5m");

    assertThat(SocketServer.fileSystem(configuration).listStatus(TABLE))
        .extracting(status -> status.getPath().getName())
        .containsExactly("1", "2", "3");
  }

  @Test
  void aListingRequestsFewFieldsAndKeepsItsConnection() throws IOException {
    String response = chunked(listing(0, 3));
    respondWith(response, response);

    assertThat(names()).hasSize(3).isEqualTo(names());

    assertThat(master.connections).hasSize(1);
    assertThat(master.requests.get(0).headers())
        .containsEntry("Cadastre-Fields", Style.LISTED_FIELDS);
  }

  @Test
  void damagedBlocksAreResumed() throws IOException {
    byte[] blocks = Files.readAllBytes(BlockDecoderTest.VECTORS.resolve("http-response.bin"));
    List<ListedEntry> first = new ArrayList<>();
    new BlockDecoder(new ByteArrayInputStream(blocks)).next(first);
    blocks[20 + ByteBuffer.wrap(blocks).order(ByteOrder.LITTLE_ENDIAN).getInt()] ^= 1;
    respondWith(
        chunked(new String(blocks, ISO_8859_1), "Content-Type: " + BlockDecoder.MEDIA_TYPE),
        chunked(listing(0, 3)));

    assertThat(names()).endsWith("0", "1", "2");

    assertThat(master.requests.get(0).headers().get("Accept")).startsWith(BlockDecoder.MEDIA_TYPE);
    assertThat(URLDecoder.decode(master.requests.get(1).target(), UTF_8))
        .endsWith("after=" + first.get(first.size() - 1).path());
  }
}
