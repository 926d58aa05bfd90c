package io.cadastre.checks.driver;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateMaker;
import io.cadastre.core.tls.PemFile;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.ShownCertificate;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.token.AccessToken;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The callers of security: each kind asks at the three ports of each master of a local cluster, and
 * is answered only what it may have. Then tokens are revoked while they are in use.
 *
 * <p>Arguments: the first port, the directory of the CA, an empty one for files, and how many
 * tokens to revoke. Prints a line for each answer that should not have come, and `name value`
 * lines.
 */
public final class Callers {
  private static final String HOST = "127.0.0.1";
  private static final int MASTERS = 3;
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration BRIEFLY = Duration.ofSeconds(3);
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(4);
  private static final byte[] HTTP2 =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);
  private static final int TLS_ALERT = 0x15;

  private final int port;
  private final Path authority;
  private final Path files;
  private final CertificateMaker maker;
  private int asked;
  private int answered;

  /**
   * Somebody.
   *
   * @param tls null: in clear
   * @param token null: none
   * @param as in whose name he calls; null: in his own
   */
  private record Caller(String kind, TlsFiles tls, String token, String as) {}

  private Callers(int port, Path authority, Path files) throws IOException {
    this.port = port;
    this.authority = authority.resolve("ca.pem");
    this.files = files;
    Path key = authority.resolve("ca-key.pem");
    this.maker =
        CertificateMaker.of(
            new CertificateMaker.Issued(
                PemFile.certificates("ca", this.authority, Files.readAllBytes(this.authority))
                    .get(0),
                PemFile.key("ca", key, Files.readAllBytes(key))));
  }

  public static void main(String[] args) throws Exception {
    Callers callers = new Callers(Integer.parseInt(args[0]), Path.of(args[1]), Path.of(args[2]));
    try {
      callers.run(Integer.parseInt(args[3]));
    } catch (MetadataException e) {
      System.err.println(e.getMessage() + " " + e.context());
      System.exit(1);
    }
    System.exit(0);
  }

  private void run(int revocations) throws Exception {
    TlsFiles nobody = new TlsFiles(Optional.empty(), Optional.empty(), authority);
    CertificateMaker.Issued brief =
        maker.user("root", List.of("supergroup"), Duration.ofSeconds(30));
    TlsFiles expired = files("expired", brief);
    // Read while it was good, as by a program that runs for long.
    ReloadingTls expiredTls = new ReloadingTls(expired);
    Caller admin = new Caller("an administrator", user("boss", "supergroup"), null, null);
    try (MetadataClient client = client(admin).build()) {
      AccessToken good = client.createToken("job", List.of(), Duration.ZERO);
      AccessToken revoked = client.createToken("job", List.of("supergroup"), Duration.ZERO);
      AccessToken old = client.createToken("job", List.of("supergroup"), Duration.ofMillis(1));
      client.revokeToken(revoked.id());
      // With them the answers above are no accident.
      control(admin);
      control(new Caller("a token", nobody, good.secretText(), null));
      CertificateMaker foreign = CertificateMaker.create("another CA", YEAR);
      String forged = good.secretText().substring(0, 13) + "Q".repeat(43);
      List<Caller> strangers =
          List.of(
              new Caller("plain text", null, null, "root"),
              new Caller("no certificate", nobody, null, "root"),
              new Caller(
                  "another CA",
                  files("foreign", foreign.user("root", List.of(), YEAR), foreign),
                  null,
                  null),
              new Caller("an unknown token", nobody, AccessToken.create().secretText(), null),
              new Caller("a known token with another secret", nobody, forged, null),
              new Caller("a password for a token", nobody, "no-token-at-all-but-a-password", null),
              new Caller("a revoked token", nobody, revoked.secretText(), null),
              new Caller("an expired token", nobody, old.secretText(), null),
              new Caller("a user in another's name", user("eve"), null, "root"),
              new Caller("a token in another's name", nobody, good.secretText(), "root"));
      for (Caller stranger : strangers) {
        for (int master = 0; master < MASTERS; master++) {
          refused(stranger, "client port", master, answersRpc(stranger, master));
          refused(stranger, "HTTP port", master, answersHttp(stranger, master));
          refused(stranger, "Raft port", master, answersRaft(stranger, master));
        }
      }
      ordinaryUser(new Caller("a user", user("alice", "staff"), null, null));
      Instant end = brief.certificate().getNotAfter().toInstant();
      while (!Instant.now().isAfter(end)) {
        Thread.sleep(100);
      }
      for (int master = 0; master < MASTERS; master++) {
        Caller late = new Caller("an expired certificate", expired, null, null);
        refused(late, "client port", master, isLetIn(rpc(master), expiredTls));
        refused(late, "Raft port", master, isLetIn(raft(master), expiredTls));
      }
      System.out.println("asked " + asked);
      System.out.println("answered " + answered);
      revoke(client, nobody, revocations);
    }
  }

  private void control(Caller caller) throws Exception {
    for (int master = 0; master < MASTERS; master++) {
      int at = master;
      if (!eventually(() -> answersRpc(caller, at)) || !eventually(() -> answersHttp(caller, at))) {
        System.out.println("UNHEARD " + caller.kind() + " at master " + (master + 1));
      }
    }
    TlsFiles own = files("m", maker.master("m", List.of(HOST), YEAR), maker);
    if (!eventually(() -> isLetIn(raft(0), new ReloadingTls(own)))) {
      System.out.println("UNHEARD a master at the Raft port");
    }
  }

  /** A single attempt is short, and may time out on a busy host. */
  private static boolean eventually(Callable<Boolean> attempt) throws Exception {
    long end = System.nanoTime() + CALL_TIMEOUT.toNanos();
    while (!attempt.call()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(100);
    }
    return true;
  }

  private void refused(Caller caller, String where, int master, boolean answer) {
    asked++;
    if (answer) {
      answered++;
      System.out.println(
          "ANSWERED " + caller.kind() + " at the " + where + " of master " + (master + 1));
    }
  }

  /** What only operators and super-users may. */
  private void ordinaryUser(Caller user) throws Exception {
    try (MetadataClient client = client(user).build()) {
      for (int master = 0; master < MASTERS; master++) {
        String address = rpcAddress(master);
        refused(user, "report", master, succeeds(() -> client.admin().report(address)));
        refused(user, "snapshot", master, succeeds(() -> client.admin().checkpoint(address)));
      }
      refused(
          user, "tokens", 0, succeeds(() -> client.createToken("root", List.of(), Duration.ZERO)));
      refused(user, "Raft port", 0, isLetIn(raft(0), new ReloadingTls(user.tls())));
    }
  }

  private static boolean succeeds(Runnable call) {
    try {
      call.run();
      return true;
    } catch (MetadataException e) {
      return false;
    }
  }

  /** Until every master refuses a token that is in use there, from the answer to who revoked it. */
  private void revoke(MetadataClient admin, TlsFiles nobody, int times) throws Exception {
    long longest = 0;
    for (int i = 0; i < times; i++) {
      AccessToken token = admin.createToken("job", List.of(), Duration.ZERO);
      try (MetadataClient job = client(new Caller("", nobody, token.secretText(), null)).build()) {
        List<MetadataClient> open = new ArrayList<>();
        for (int master = 0; master < MASTERS; master++) {
          open.add(job.pinnedTo(rpcAddress(master)));
          open.get(master).getStatus("/");
        }
        admin.submit(Operation.revokeToken(token.id())).join();
        long revoked = System.nanoTime();
        List<CompletableFuture<Long>> ends = new ArrayList<>();
        for (MetadataClient master : open) {
          ends.add(
              CompletableFuture.supplyAsync(() -> {
                while (succeeds(() -> master.getStatus("/"))) {
                  if (System.nanoTime() - revoked > CALL_TIMEOUT.toNanos()) {
                    throw new IllegalStateException("A master still accepts a revoked token");
                  }
                }
                return System.nanoTime() - revoked;
              }));
        }
        for (CompletableFuture<Long> end : ends) {
          longest = Math.max(longest, end.join());
        }
      }
    }
    System.out.println("revoked_millis " + longest / 1_000_000);
  }

  private boolean answersRpc(Caller caller, int master) throws IOException {
    try (MetadataClient client = client(caller).callTimeout(BRIEFLY).build()) {
      return succeeds(() -> client.pinnedTo(rpcAddress(master)).getStatus("/"));
    }
  }

  private boolean answersHttp(Caller caller, int master) throws Exception {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(BRIEFLY);
    if (caller.tls() != null) {
      ReloadingTls tls = new ReloadingTls(caller.tls());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
      builder.sslContext(context);
    }
    String place = "://" + HOST + ":" + (port + 3 * master + 2) + "/v1/status?path=/";
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create((caller.tls() == null ? "http" : "https") + place))
            .timeout(BRIEFLY);
    if (caller.token() != null) {
      request.header("Authorization", "Bearer " + caller.token());
    }
    if (caller.as() != null) {
      request.header("Cadastre-User", caller.as());
    }
    try {
      return builder
              .build()
              .send(request.build(), HttpResponse.BodyHandlers.ofString())
              .statusCode()
          == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean answersRaft(Caller caller, int master) throws IOException {
    if (caller.tls() != null) {
      return isLetIn(raft(master), new ReloadingTls(caller.tls()));
    }
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), raft(master))) {
      socket.setSoTimeout((int) BRIEFLY.toMillis());
      socket.getOutputStream().write(HTTP2);
      int first = socket.getInputStream().read();
      return first >= 0 && first != TLS_ALERT;
    } catch (IOException e) {
      return false;
    }
  }

  /** A timeout is neither an answer nor a refusal, so the attempt is repeated. */
  private static boolean isLetIn(int port, ReloadingTls who) throws IOException {
    long end = System.nanoTime() + CALL_TIMEOUT.toNanos();
    while (true) {
      try {
        return ShownCertificate.isLetIn(HOST, port, who);
      } catch (SocketTimeoutException e) {
        if (System.nanoTime() - end > 0) {
          throw e;
        }
      }
    }
  }

  private int raft(int master) {
    return port + 3 * master;
  }

  private int rpc(int master) {
    return port + 3 * master + 1;
  }

  private String rpcAddress(int master) {
    return HOST + ":" + rpc(master);
  }

  private MetadataClientBuilder client(Caller caller) throws IOException {
    MetadataClientBuilder builder =
        MetadataClient.builder()
            .masters(List.of(rpcAddress(0), rpcAddress(1), rpcAddress(2)))
            .callTimeout(CALL_TIMEOUT)
            .readFrom(ReadFrom.ANY)
            .readOptions(ReadOptions.DEFAULT.withReadLevel(ReadLevel.LOCAL));
    if (caller.tls() != null) {
      builder.tls(caller.tls());
    }
    if (caller.token() != null) {
      builder.token("file:" + write("token" + caller.token().substring(0, 12), caller.token()));
    }
    return caller.as() == null ? builder : builder.user(caller.as());
  }

  private TlsFiles user(String name, String... groups) throws Exception {
    return files(name, maker.user(name, List.of(groups), YEAR));
  }

  private TlsFiles files(String name, CertificateMaker.Issued issued) throws Exception {
    return files(name, issued, maker);
  }

  /** Who believes the cluster's CA, and the one that has signed his own certificate. */
  private TlsFiles files(String name, CertificateMaker.Issued issued, CertificateMaker signer)
      throws Exception {
    return new TlsFiles(
        Optional.of(write(name + ".crt", issued.certificatePem())),
        Optional.of(write(name + ".key", issued.keyPem())),
        write(name + ".ca", Files.readString(authority) + signer.authority().certificatePem()));
  }

  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(files.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return file;
  }
}
