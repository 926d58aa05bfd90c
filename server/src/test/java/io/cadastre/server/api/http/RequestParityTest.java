package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cadastre.core.api.proto.CallRequest;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The Java client and the HTTP API can each set every request field of the metadata service, unless
 * the field is exempt here.
 *
 * <p>The fields come from the protobuf descriptors, so a new one is checked without an edit. A
 * field counts as settable if the package's bytecode calls its setter. Other tests check the
 * values.
 */
class RequestParityTest {
  /** Fields by reason. An exempt field covers the fields of its message. */
  private static final Map<String, List<String>> NOT_IN_HTTP =
      Map.of(
          "HTTP matches responses, paces a listing and negotiates its format by itself",
          List.of("CallRequest.call_id", "ListRequest.page_entries", "ListRequest.block_version"),
          "HTTP has no sessions; the epoch header identifies the cluster",
          List.of(
              "CallRequest.session_index",
              "CallRequest.session_epoch",
              "CallRequest.cluster_id",
              "ListRequest.session_index",
              "ListRequest.session_epoch",
              "ListRequest.cluster_id",
              "DiffRequest.cluster_id"),
          "they carry the configuration file of the command line",
          List.of("SyncOptions.default_interval_millis", "SyncOptions.default_load_type"),
          "they only speed up commands; /v1/count and a filter give the same results",
          List.of("ListRequest.totals", "ListRequest.skip_older_than_millis"),
          "/v1/loads runs the same load as a task, and /v1/diff is its dry run",
          List.of("LoadMetadataRequest"),
          "only a master sets them, when it forwards a call",
          List.of("Origin.authentication", "Origin.impersonator", "CheckMount.follower"),
          "/v1/list gives the same result",
          List.of("CallRequest.list"),
          "the S3 gateway offers these over HTTP",
          List.of(
              "CallRequest.list_keys",
              "CallRequest.check_key",
              "CallRequest.write_keys",
              "ListMounts.gateway"),
          "/v1/status responds with 404",
          List.of("CallRequest.exists"),
          "operators do this with the command line",
          List.of(
              "CallRequest.create_token",
              "CallRequest.revoke_token",
              "CallRequest.list_tokens",
              "CallRequest.set_read_only",
              "CallRequest.get_read_only",
              "CallRequest.start_restore",
              "CallRequest.restore_entries"));

  private static final Map<String, List<String>> NOT_IN_JAVA =
      Map.of(
          "the client sends it once for a frame of calls",
          List.of("CallRequest.cluster_id"),
          "the client applies no umask, so its mode is the unmasked one",
          List.of("CreateDirectory.unmasked_mode", "CreateFile.unmasked_mode"),
          "only a master that forwards a call sets it",
          List.of("Caller.origin", "CheckMount.follower"),
          "only the Hadoop and Python clients send it, beside the contents that they write",
          List.of("CreateDirectory.for_files"),
          "only a master sets it, for a webhook",
          List.of("CallRequest.push_events"),
          "only the globs of Hadoop and Python, and a feed's own sync, skip what a store refuses",
          List.of("SyncOptions.skip_refused"),
          "only the source for Spark must know whether a file is open",
          List.of("CallRequest.open_files"),
          "only the Hadoop and Python clients look up files in order to open them",
          List.of(
              "SyncOptions.balance",
              "SyncOptions.reads_split",
              "GetStatus.verifies",
              "GetStatus.confirm_absence"),
          "the client waits until a load ends, and HTTP cannot limit a load either",
          List.of("LoadMetadataRequest.timeout_millis"));

  /** The Java client takes these messages from its caller, who can set every field. */
  private static final List<String> PASSED_THROUGH_IN_JAVA =
      List.of("StartRestore", "RestoreEntries", "GatewayInfo");

  private static final Pattern WORD_START = Pattern.compile("(?:^|_)([a-z])");

  @Test
  void theJavaClientCanSetEveryFieldThatIsNotExempt() {
    assertThat(new FrontEnd("io.cadastre.client", PASSED_THROUGH_IN_JAVA).missingFields())
        .as("request fields that the Java client cannot set; add each to it or to NOT_IN_JAVA")
        .containsExactlyInAnyOrderElementsOf(fields(NOT_IN_JAVA));
  }

  @Test
  void httpCanSetEveryFieldThatIsNotExempt() {
    assertThat(new FrontEnd("io.cadastre.server.api.http", List.of()).missingFields())
        .as("request fields that HTTP cannot set; add each to a route or to NOT_IN_HTTP")
        .containsExactlyInAnyOrderElementsOf(fields(NOT_IN_HTTP));
  }

  private static List<String> fields(Map<String, List<String>> exemptions) {
    return exemptions.values().stream().flatMap(List::stream).toList();
  }

  /** A package that builds requests. */
  private static final class FrontEnd {
    /** Such as {@code Delete$Builder.setPath}. */
    private final Set<String> calls;

    private final Collection<String> passedThrough;

    FrontEnd(String packageName, Collection<String> passedThrough) {
      this.passedThrough = passedThrough;
      this.calls =
          new ClassFileImporter()
                  .withImportOption(new ImportOption.DoNotIncludeTests())
                  .importPackages(packageName)
                  .stream()
                  .flatMap(type -> type.getAccessesFromSelf().stream())
                  .map(FrontEnd::target)
                  .collect(Collectors.toSet());
    }

    private static String target(JavaAccess<?> access) {
      String owner = access.getTargetOwner().getName();
      return owner.substring(owner.lastIndexOf('.') + 1) + "." + access.getName();
    }

    Set<String> missingFields() {
      Set<String> missing = new TreeSet<>();
      for (MethodDescriptor method :
          CallRequest.getDescriptor().getFile().findServiceByName("MetadataService").getMethods()) {
        // A pipeline only wraps the requests of Call in frames.
        if (!method.isClientStreaming()) {
          Descriptor request = method.getInputType();
          if (request.getFields().stream().anyMatch(this::sets)) {
            addMissing(request, missing);
          } else {
            missing.add(request.getName());
          }
        }
      }
      return missing;
    }

    private void addMissing(Descriptor message, Set<String> missing) {
      for (FieldDescriptor field : message.getFields()) {
        if (!sets(field)) {
          missing.add(message.getName() + "." + field.getName());
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            && !passedThrough.contains(field.getMessageType().getName())) {
          addMissing(field.getMessageType(), missing);
        }
      }
    }

    private boolean sets(FieldDescriptor field) {
      String builder = field.getContainingType().getName() + "$Builder.";
      String name =
          WORD_START
              .matcher(field.getName())
              .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
      return Stream.of("set", "add", "addAll")
          .anyMatch(verb -> calls.contains(builder + verb + name));
    }
  }
}
