package io.cadastre.gateway;

import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.bucket.ListedPage;
import io.cadastre.core.bucket.SigV4;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects one page from the cluster or the store, and writes it in S3's format. */
final class ListResult {
  private final ListRequest list;
  private final List<Xml> objects = new ArrayList<>();
  private final List<Xml> prefixes = new ArrayList<>();
  private String last = "";

  ListResult(ListRequest list) {
    this.list = list;
  }

  void addServed(Mount mount, KeyPage page) {
    for (KeyEntry entry : page.getObjectsList()) {
      addObject(mount.prefix() + entry.getKey())
          .add("LastModified", Xml.time(entry.getMtimeMillis()))
          .add("ETag", '"' + entry.getEtag() + '"')
          .add("Size", entry.getSize())
          .add("StorageClass", "STANDARD");
    }
    page.getCommonPrefixesList().forEach(prefix -> addPrefix(mount.prefix() + prefix));
  }

  void addForwarded(ListedPage.Entry<Xml> entry) {
    if (entry.object() == null) {
      addPrefix(entry.key());
    } else {
      Xml object = addObject(entry.key());
      entry.object().children().stream()
          .filter(field -> !field.name().equals("Key"))
          .forEach(object::add);
    }
  }

  private Xml addObject(String key) {
    Xml object = new Xml("Contents").add("Key", encode(key));
    objects.add(object);
    advanceTo(key);
    return object;
  }

  private void addPrefix(String prefix) {
    prefixes.add(new Xml("CommonPrefixes").add("Prefix", encode(prefix)));
    advanceTo(prefix);
  }

  private void advanceTo(String name) {
    if (NamespacePath.compareNames(name, last) > 0) {
      last = name;
    }
  }

  /** The greatest key or common prefix. */
  String last() {
    return last;
  }

  private int size() {
    return objects.size() + prefixes.size();
  }

  Xml toXml(boolean truncated) {
    Map<String, String> query = list.request().query();
    boolean delimited = !list.delimiter().isEmpty();
    Xml result =
        new Xml("ListBucketResult")
            .add("Name", list.request().bucket())
            .add("Prefix", encode(list.prefix()));
    if (list.v2()) {
      result
          .add("StartAfter", encode(query.get("start-after")))
          .add("ContinuationToken", query.get("continuation-token"))
          .add("NextContinuationToken", truncated ? ListRequest.token(last) : null)
          .add("KeyCount", size());
    } else {
      result
          .add("Marker", encode(list.after()))
          .add("NextMarker", truncated && delimited ? encode(last) : null);
    }
    result
        .add("MaxKeys", list.maxKeys())
        .add("Delimiter", delimited ? encode(list.delimiter()) : null)
        .add("EncodingType", list.urlEncoded() ? "url" : null)
        .add("IsTruncated", truncated);
    objects.forEach(result::add);
    prefixes.forEach(result::add);
    return result;
  }

  private String encode(String text) {
    return text != null && list.urlEncoded() ? SigV4.encodePath(text) : text;
  }
}
