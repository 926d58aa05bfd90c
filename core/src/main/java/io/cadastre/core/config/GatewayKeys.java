package io.cadastre.core.config;

import static io.cadastre.core.config.ConfigScope.CLIENT;
import static io.cadastre.core.config.KeyBuilder.key;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The settings of {@code cadastre gateway start}, which is a client of the cluster. */
@ConfigSection("S3 gateway")
public interface GatewayKeys {
  ConfigKey<String> GATEWAY_BIND_ADDRESS =
      key("cadastre.gateway.bind.address", ValueTypes.host())
          .scopes(CLIENT)
          .defaultValue("127.0.0.1")
          .doc(
              "The address on which the gateway listens. Any address but loopback requires"
                  + " TLS.");

  ConfigKey<Integer> GATEWAY_PORT =
      key("cadastre.gateway.port", ValueTypes.integer(1, 65_535, "port"))
          .scopes(CLIENT)
          .defaultValue("19890")
          .doc("The port for S3 requests, health checks and metrics.");

  ConfigKey<String> GATEWAY_DOMAIN =
      key(
              "cadastre.gateway.domain",
              ValueTypes.string(true, "a domain name, such as s3.example.com"))
          .scopes(CLIENT)
          .defaultValue("")
          .doc("If set, the gateway also accepts virtual-host requests for BUCKET.DOMAIN.");

  ConfigKey<Optional<Path>> GATEWAY_KEYS_FILE =
      key("cadastre.gateway.keys.file", ValueTypes.optionalPath())
          .scopes(CLIENT)
          .defaultValue("")
          .doc(
              "The file with the clients' access keys, which a gateway requires. It rereads"
                  + " the file every 5 seconds.");

  ConfigKey<Optional<Path>> GATEWAY_TLS_CERTIFICATE =
      key("cadastre.gateway.tls.certificate", ValueTypes.optionalPath())
          .scopes(CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the certificate that the gateway presents to S3 clients, and"
                  + " any intermediate certificates. It is reloaded when it changes.");

  ConfigKey<Optional<Path>> GATEWAY_TLS_KEY =
      key("cadastre.gateway.tls.key", ValueTypes.optionalPath())
          .scopes(CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the unencrypted private key for"
                  + " cadastre.gateway.tls.certificate.");

  ConfigKey<Integer> GATEWAY_CONNECTIONS_MAX =
      key("cadastre.gateway.connections.max", ValueTypes.integer(1, 1_000_000, "connections"))
          .scopes(CLIENT)
          .defaultValue("4096")
          .doc(
              "The number of open client connections. The gateway closes further ones"
                  + " immediately.");

  ConfigKey<Long> GATEWAY_SOCKET_BUFFER =
      key("cadastre.gateway.socket.buffer", ByteSizeType.between("0", "1GB"))
          .scopes(CLIENT)
          .defaultValue("256KB")
          .doc(
              "The size of each socket's send and receive buffer, which bounds the kernel memory"
                  + " of a slow transfer. With 0, the kernel sizes them, which is faster over long"
                  + " distances.");

  ConfigKey<Duration> GATEWAY_IDLE_TIMEOUT =
      key("cadastre.gateway.idle.timeout", DurationType.between("1s", "24h"))
          .scopes(CLIENT)
          .defaultValue("2m")
          .doc(
              "How long the gateway waits for a client or the store to send or accept more"
                  + " bytes.");

  ConfigKey<String> GATEWAY_S3_ENDPOINT =
      key(
              "cadastre.gateway.s3.endpoint",
              ValueTypes.string(true, "a URL, such as https://minio.example:9000"))
          .scopes(CLIENT)
          .defaultValue("")
          .doc(
              "The URL of the store, with the same host and port as the mounts'"
                  + " s3.endpoint. If empty, AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the AWS profile"
                  + " applies, or else AWS.");

  ConfigKey<String> GATEWAY_S3_REGION =
      key("cadastre.gateway.s3.region", ValueTypes.string(false, "a region, such as eu-central-1"))
          .scopes(CLIENT)
          .defaultValue("us-east-1")
          .doc(
              "The region of the buckets whose mounts do not set s3.region. If unset, AWS_REGION or the"
                  + " AWS profile applies first, unless cadastre.gateway.s3.endpoint names a store outside AWS.");

  ConfigKey<Boolean> GATEWAY_S3_PATH_STYLE =
      key("cadastre.gateway.s3.path.style", ValueTypes.bool())
          .scopes(CLIENT)
          .defaultValue("true")
          .doc(
              "Whether requests to cadastre.gateway.s3.endpoint name the bucket in the path, instead of in the host name.");

  ConfigKey<Optional<SecretReference>> GATEWAY_S3_ACCESS_KEY_ID =
      key("cadastre.gateway.s3.access.key.id", ValueTypes.secretReference())
          .scopes(CLIENT)
          .secret()
          .defaultValue("")
          .doc(
              "Where the gateway reads its access key id for the store: file:PATH or"
                  + " env:NAME. If empty, it uses the AWS SDK's default chain.");

  ConfigKey<Optional<SecretReference>> GATEWAY_S3_SECRET_KEY =
      key("cadastre.gateway.s3.secret.key", ValueTypes.secretReference())
          .scopes(CLIENT)
          .secret()
          .defaultValue("")
          .doc("Where the gateway reads its secret key for the store: file:PATH or env:NAME.");

  ConfigKey<Optional<Path>> GATEWAY_S3_CA_FILE =
      key("cadastre.gateway.s3.ca.file", ValueTypes.optionalPath())
          .scopes(CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the only CAs to trust for the store. If empty, AWS_CA_BUNDLE"
                  + " or the AWS profile applies, or else the JVM's trust store.");
}
