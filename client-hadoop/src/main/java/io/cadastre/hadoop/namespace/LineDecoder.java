package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.http.Json;
import io.cadastre.hadoop.namespace.ListedEntry.Style;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;

/** Decodes a listing of JSON lines, which masters before 0.3.0 send. For one thread. */
final class LineDecoder implements ListResponse.Decoder {
  private final BufferedReader lines;
  private ListedEntry.Parent parent = new ListedEntry.Parent("");

  LineDecoder(InputStream body) {
    lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  @Override
  public Map<String, Object> next(Collection<ListedEntry> entries) throws IOException {
    String text = lines.readLine();
    if (text == null) {
      throw new IOException("The response ended before its last line");
    }
    Map<String, Object> line = Json.read(text);
    if (line.containsKey("error") || line.containsKey("end")) {
      return line;
    }
    Entry entry = new Entry(line);
    String path = entry.path();
    String prefix = path.substring(0, path.lastIndexOf('/') + 1);
    if (!prefix.equals(parent.prefix)) {
      parent = new ListedEntry.Parent(prefix);
    }
    String name = path.substring(prefix.length());
    entries.add(
        new ListedEntry(new Style(line), parent, name, entry.size(), entry.modifiedMillis()));
    return null;
  }
}
