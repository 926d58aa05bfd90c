package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cadastre.cli.Main;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.http.routes.Routes;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.testing.MemoryStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every call and route the product of its limits. The master is a process with 256 MB of
 * heap. Each request must get a response that is no defect, for a bounded amount of CPU time.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(900)
class LargestRequestsTest {
  private static final String SERVICE = "cadastre.api.MetadataService/";
  private static final Set<String> PATH_FIELDS = Set.of("path", "source", "destination");
  private static final Set<String> FLAGS = Set.of("recursive", "parents");
  private static final Duration MAX_CPU = Duration.ofSeconds(10);
  private static final Duration MAX_FRAME_CPU = Duration.ofSeconds(60);

  /** Paths of about 4,090 bytes. */
  private static final String DEEP = "/a".repeat(2_036);

  private static final String LONG = ("/" + "n".repeat(253)).repeat(16);

  private TestMaster master;
  private MasterProgram.Running process;
  private Wire wire;
  private long sequence;

  /** A master whose store `bucket` is an object store. */
  static final class Program {
    public static void main(String[] arguments) {
      MemoryStore.named("bucket")
          .setFlat(true)
          .setDirectories(false)
          .setOwnership(false)
          .setTraits(StoreTraits.of(StoreKind.OBJECT_STORE, Set.of()));
      Main.main(arguments);
    }
  }

  /** The user of a request, and its paths. */
  private record Load(String user, String root, String tail, int count) {
    List<String> paths() {
      return IntStream.range(0, count).mapToObj(this::path).toList();
    }

    String path(int number) {
      return root + "/" + number + tail;
    }

    String path(String field) {
      return path(field.equals("destination") ? 1 : 0);
    }

    @Override
    public String toString() {
      return "%s, %d paths like %.24s of %d bytes"
          .formatted(user, count, path(0), path(0).length());
    }
  }

  /** The counts are the most that a batch, an HTTP body and a call can have. */
  private static List<Load> loads(boolean ofLists) {
    List<Load> loads = new ArrayList<>();
    for (String root : List.of("/plain", "/bucket", "/filer")) {
      for (int count : ofLists ? List.of(24, 250, 1_000) : List.of(1)) {
        loads.add(new Load("admin", root, DEEP, count));
      }
      loads.add(new Load("admin", root, LONG, ofLists ? 250 : 1));
    }
    loads.add(new Load("nobody", "/bucket", DEEP, ofLists ? 24 : 1));
    if (ofLists) {
      loads.add(new Load("admin", "/bucket", "/a".repeat(62), 1_000));
    }
    return loads;
  }

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    master =
        TestMaster.in(Files.createDirectory(directory.resolve("master")))
            .withRatis()
            .withHttp()
            .start();
    var client = master.client();
    master.stop();
    Path configuration = master.writeConfiguration(directory.resolve("site.properties"));
    process = MasterProgram.in(directory).start(Program.class, "--conf", configuration.toString());
    await().ignoreExceptions().until(() -> client.exists("/").value());
    client.createDirectory("/plain");
    client.mount("/bucket", "memory://bucket/", MountOptions.DEFAULT.withWritable(true));
    client.mount("/filer", "memory://filer/", MountOptions.DEFAULT.withWritable(true));
    wire = new Wire(master.address());
  }

  @AfterAll
  void stop() {
    wire.close();
    process.close();
    master.close();
  }

  /** An earlier request may have deleted or renamed it. */
  private void createDeepTree() {
    FieldDescriptor mkdir = CallRequest.getDescriptor().findFieldByName("create_directory");
    wire.call(SERVICE + "Call", call(mkdir, new Load("admin", "/plain", DEEP, 1)).toByteArray());
  }

  private void assertServed(String what, Duration maxCpu, Callable<String> request) {
    Duration before = process.cpuTime();
    String response;
    try {
      response = request.call();
    } catch (Exception e) {
      throw new AssertionError(what + " got no response; the master said: " + process.said(), e);
    }
    Duration cpu = process.cpuTime().minus(before);
    assertThat(response).as(what).doesNotContain("INTERNAL");
    assertThat(cpu).as(what).isLessThan(maxCpu);
  }

  private CallRequest call(FieldDescriptor kind, Load load) {
    CallRequest.Builder call =
        CallRequest.newBuilder()
            .setCallId(++sequence)
            .setCaller(Caller.newBuilder().setUser(load.user()))
            .setOperationId(
                OperationId.newBuilder()
                    .setMintedMillis(System.currentTimeMillis())
                    .setClient(1)
                    .setSequence(sequence));
    Message.Builder request = call.newBuilderForField(kind);
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (isList(field)) {
        request.setField(field, load.paths());
      } else if (PATH_FIELDS.contains(field.getName())
          && field.getType() == FieldDescriptor.Type.STRING) {
        request.setField(field, load.path(field.getName()));
      } else if (FLAGS.contains(field.getName())) {
        request.setField(field, true);
      } else if (field.getName().equals("step")) {
        request.setField(field, field.getEnumType().findValueByName("BEGIN"));
      }
    }
    return call.setField(kind, request.build()).build();
  }

  private static boolean isList(FieldDescriptor field) {
    return field.isRepeated() && field.getType() == FieldDescriptor.Type.STRING;
  }

  @Test
  void everyCallIsServedOrRefused() {
    for (FieldDescriptor kind : CallRequest.getDescriptor().getRealOneofs().get(0).getFields()) {
      createDeepTree();
      boolean hasList = kind.getMessageType().getFields().stream().anyMatch(one -> isList(one));
      for (Load load : loads(hasList)) {
        byte[] request = call(kind, load).toByteArray();
        assertServed(
            kind.getName() + " of " + load,
            MAX_CPU,
            () ->
                CallResponse.parseFrom(wire.call(SERVICE + "Call", request)).getError().getCode());
      }
    }
  }

  @Test
  void aFullFrameOfDeepReadsIsServedOrRefused() {
    RequestFrame.Builder frame = RequestFrame.newBuilder();
    for (int i = 0; i < FrameLimits.MAX_CALLS; i++) {
      // With these paths, the frame just fits into a gRPC message.
      Load load = new Load("nobody", "/bucket/f" + i, "/a".repeat(2_000), 1);
      frame.addCalls(call(CallRequest.getDescriptor().findFieldByName("get_status"), load));
    }
    assertServed("reads", MAX_FRAME_CPU, () -> codes(frame.build()));
  }

  @Test
  void aFullFrameOfDeepChangesIsServedOrRefused() {
    RequestFrame.Builder frame = RequestFrame.newBuilder();
    for (int i = 0; i < FrameLimits.MAX_CALLS; i++) {
      Load load = new Load("admin", "/plain/f" + i, "/a".repeat(2_000), 1);
      frame.addCalls(call(CallRequest.getDescriptor().findFieldByName("delete"), load));
    }
    assertServed("changes", MAX_FRAME_CPU, () -> codes(frame.build()));
  }

  private String codes(RequestFrame frame) throws Exception {
    List<String> codes = new ArrayList<>();
    for (byte[] answer : wire.stream(SERVICE + "Pipeline", frame.toByteArray())) {
      ResponseFrame.parseFrom(answer)
          .getResponsesList()
          .forEach(one -> codes.add(one.getError().getCode()));
    }
    assertThat(codes).hasSize(frame.getCallsCount());
    return Set.copyOf(codes).toString();
  }

  @Test
  void everyRouteIsServedOrRefused() {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    for (Route route : Routes.all()) {
      createDeepTree();
      boolean hasList = route.fields().stream().anyMatch(one -> one.type() == Field.Type.LIST);
      for (Load load : loads(hasList)) {
        // The listener closes the connection of a larger body before the client has sent it.
        if (load.count() * load.path(0).length() < 1 << 20) {
          HttpRequest request = request(route, load);
          assertServed(
              route.method() + " " + route.path() + " of " + load,
              MAX_CPU,
              () -> http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        }
      }
    }
  }

  private HttpRequest request(Route route, Load load) {
    Map<String, Object> arguments = new LinkedHashMap<>();
    for (Field field : route.fields()) {
      if (field.type() == Field.Type.PATH) {
        arguments.put(field.name(), load.path(field.name()));
      } else if (field.type() == Field.Type.LIST && route.changes()) {
        arguments.put(field.name(), load.paths());
      } else if (FLAGS.contains(field.name())) {
        arguments.put(field.name(), true);
      } else if (field.name().equals("timeout")) {
        arguments.put(field.name(), route.path().equals("/v1/wait") ? "100ms" : "50s");
      }
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
            .header("Cadastre-User", load.user())
            .timeout(Duration.ofMinutes(2));
    URI uri = master.httpAddress().resolve(route.path());
    if (route.changes()) {
      Json body = Json.object();
      arguments.forEach(body::put);
      return request
          .uri(uri)
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
          .build();
    }
    String query =
        arguments.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
    return request.uri(URI.create(uri + "?" + query)).build();
  }
}
