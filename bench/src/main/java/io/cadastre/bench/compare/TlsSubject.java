package io.cadastre.bench.compare;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Cadastre with TLS on all ports, and a Java client that authenticates with a token. */
public final class TlsSubject extends CadastreSubject {
  private static final Duration LIFETIME = Duration.ofDays(1);

  private Path directory;
  private CertificateDirectory certificates;

  @Override
  public String name() {
    return "TLS and a token";
  }

  /** The generator of HTTP load has no TLS. */
  @Override
  public boolean supports(Workload workload) {
    return !workload.isHttp();
  }

  @Override
  Map<String, String> configure(Plan plan) throws IOException {
    directory = Path.of(plan.directory());
    certificates = CertificateDirectory.create(directory.resolve("certificates"), "bench");
    TlsFiles master = certificates.master("masters", List.of("127.0.0.1"), LIFETIME);
    Map<String, String> configuration = new HashMap<>(plan.configuration());
    configuration.put(ConfigKeys.TLS_CA.name(), master.authorities().toString());
    configuration.put(
        ConfigKeys.TLS_CERTIFICATE.name(), master.certificate().orElseThrow().toString());
    configuration.put(ConfigKeys.TLS_KEY.name(), master.key().orElseThrow().toString());
    configuration.put(ConfigKeys.SECURITY_AUTHENTICATION.name(), "certificate, token");
    return configuration;
  }

  @Override
  MetadataClient connect(ProcessCluster cluster) throws IOException {
    String user = System.getProperty("user.name");
    List<String> groups = List.of(ConfigKeys.SECURITY_SUPERGROUP.defaultValue());
    TlsFiles admin = certificates.user(user, groups, LIFETIME);
    Path token =
        Files.createFile(
            directory.resolve("token"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try (MetadataClient client = BenchSession.builder(cluster).tls(admin).build()) {
      cluster.awaitServing(client);
      Files.writeString(token, client.createToken(user, groups, LIFETIME).secretText());
    }
    return BenchSession.builder(cluster)
        .token("file:" + token)
        .tls(new TlsFiles(Optional.empty(), Optional.empty(), admin.authorities()))
        .build();
  }
}
