package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.JsonReader;
import io.cadastre.ufs.objects.ObjectEvent;
import io.cadastre.ufs.objects.WebhookEvents;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StorePlace;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses what Event Grid posts about a storage account: an array in its own schema, or one or an
 * array of CloudEvents. Any blob may be a directory's marker, so no event is about a file only.
 */
record EventGrid(ContainerLocation location, AzureOptions options) implements WebhookEvents.Sender {
  private static final String STORAGE = "Microsoft.Storage.";

  /** The name is not encoded. */
  private static final Pattern SUBJECT =
      Pattern.compile("/blobServices/default/containers/([^/]+)/blobs/(.*)", Pattern.DOTALL);

  private static final Pattern BLOB_URL =
      Pattern.compile("https?://[^/]+/([^/]+)/(.*)", Pattern.DOTALL);
  private static final Pattern ACCOUNT = Pattern.compile("(?i).*/storageAccounts/([^/]+)");

  /** Their subject is a blob or a directory. Others report a policy, a task or the subscription. */
  private static final Pattern CHANGE =
      Pattern.compile("(Blob|Directory)(Created|Deleted|Renamed)");

  @Override
  public StorePlace root() {
    return location.place(options);
  }

  @Override
  public String bucket() {
    return location.account() + "/" + location.container();
  }

  @Override
  public Set<ObjectEvent> read(String notification) {
    try {
      Object body = JsonReader.read(notification);
      Set<ObjectEvent> changes = new LinkedHashSet<>();
      for (Object event : body instanceof List<?> batch ? batch : Collections.singletonList(body)) {
        changes.addAll(changes(event));
      }
      return changes;
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(
          "body", "expected events of Azure Event Grid, but " + e.getMessage());
    }
  }

  private List<ObjectEvent> changes(Object event) {
    boolean cloudEvent = field(event, "specversion") != null;
    String type = text(event, cloudEvent ? "type" : "eventType");
    String name = type.startsWith(STORAGE) ? type.substring(STORAGE.length()) : "";
    Matcher subject = SUBJECT.matcher(Objects.toString(field(event, "subject"), ""));
    if (!type.startsWith("Microsoft.")) {
      throw new IllegalArgumentException("an event's type is not one of Azure");
    } else if (!subject.matches() && CHANGE.matcher(name).matches()) {
      throw new IllegalArgumentException("an event's subject is not a blob");
    } else if (!subject.matches()) {
      return List.of();
    }
    String account =
        match(ACCOUNT, event, cloudEvent ? "source" : "topic").group(1).toLowerCase(Locale.ROOT);
    boolean subtree = name.startsWith("Directory") && !name.endsWith("Created");
    boolean created = name.endsWith("Created") || name.endsWith("Renamed");
    List<ObjectEvent> changes =
        new ArrayList<>(at(account + "/" + subject.group(1), subject.group(2), created, subtree));
    if (name.equals("BlobCreated") && isOnlyStarted(field(event, "data"))) {
      changes.replaceAll(change ->
          change.scope() == Scope.ENTRY
              ? new ObjectEvent(change.bucket(), change.path(), Scope.STARTED, false)
              : change);
    }
    if (name.endsWith("Renamed")) {
      Matcher source = match(BLOB_URL, field(event, "data"), "sourceUrl");
      for (String blob : spellings(source.group(2))) {
        changes.addAll(at(account + "/" + source.group(1), blob, false, subtree));
      }
    }
    return changes;
  }

  /**
   * A flush has an event only if it closes the file, which Microsoft's SDK for Java does not. A
   * hierarchical account also reports an asynchronous copy when it starts.
   */
  private boolean isOnlyStarted(Object data) {
    Object api = field(data, "api");
    return "CreateFile".equals(api) || ("CopyBlob".equals(api) && options.isHierarchical());
  }

  private static List<ObjectEvent> at(
      String bucket, String blob, boolean created, boolean subtree) {
    List<ObjectEvent> changes = new ArrayList<>();
    for (ObjectEvent change : ObjectEvent.of(bucket, blob, created, !created)) {
      changes.add(new ObjectEvent(bucket, change.path(), change.scope(), false));
      if (subtree) {
        changes.add(new ObjectEvent(bucket, change.path(), Scope.SUBTREE, false));
      }
    }
    return changes;
  }

  /** The documentation does not say whether the name in a URL is encoded. */
  private static List<String> spellings(String name) {
    try {
      return List.of(name, URLDecoder.decode(name.replace("+", "%2B"), UTF_8));
    } catch (IllegalArgumentException notEncoded) {
      return List.of(name);
    }
  }

  private static Matcher match(Pattern form, Object object, String field) {
    Matcher matcher = form.matcher(text(object, field));
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "an event's " + field + " is not one of a storage account");
    }
    return matcher;
  }

  private static String text(Object object, String field) {
    if (field(object, field) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("an event has no " + field);
  }

  private static Object field(Object object, String name) {
    return object instanceof Map<?, ?> fields ? fields.get(name) : null;
  }
}
