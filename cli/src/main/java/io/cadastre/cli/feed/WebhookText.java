package io.cadastre.cli.feed;

import io.cadastre.cli.base.ClusterAddress;
import io.cadastre.cli.base.Output;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** The commands that make MinIO or Ceph send its notifications to a mount's webhook. */
public final class WebhookText {
  private static final String TEXT =
      """
      Make the store send its events to %1$s
      Any master accepts them, so prefer a load balancer's address. Set SECRET to the mount's secret first.
      For MinIO, where ALIAS is its alias in mc:
        mc admin config set ALIAS notify_webhook:%2$s endpoint=%1$s auth_token="$SECRET" queue_dir=/var/lib/minio/events
        mc admin service restart --json ALIAS
        mc event add ALIAS/%3$s arn:minio:sqs::%2$s:webhook --event put,delete%4$s
      For Ceph, where RGW is the gateway's URL (test it first: version 16.2.15 then aborts on DeleteObjects):
        topic=$(aws --endpoint-url "$RGW" sns create-topic --name %2$s --query TopicArn --output text \\
          --attributes "{\\"push-endpoint\\":\\"%1$s?secret=$SECRET\\",\\"persistent\\":\\"true\\"}")
        aws --endpoint-url "$RGW" s3api put-bucket-notification-configuration --bucket %3$s --notification-configuration \\
          "{\\"TopicConfigurations\\":[{\\"Id\\":\\"%2$s\\",\\"TopicArn\\":\\"$topic\\",\\"Events\\":[\\"s3:ObjectCreated:*\\",\\"s3:ObjectRemoved:*\\"]}]}"
      Then run: cadastre fs check-mount %5$s\
      """;

  private WebhookText() {}

  /** Prints the commands if these options enable a webhook. A failure does not fail the command. */
  public static void print(
      MetadataClient client,
      ClusterAddress address,
      NamespacePath path,
      Map<String, String> options,
      Output output) {
    if (!options.containsKey(MountOption.WEBHOOK_SECRET)) {
      return;
    }
    try {
      String master =
          client.admin().quorum().getMembersList().stream()
              .map(QuorumMember::getHttpAddress)
              .filter(http -> !http.isEmpty())
              .findFirst()
              .orElse("MASTER:HTTP-PORT");
      String scheme =
          address.configuration().get(ConfigKeys.TLS_CA).isPresent() ? "https://" : "http://";
      client.listMounts().value().getMountsList().stream()
          .filter(mount -> mount.getPath().equals(path.toString()))
          .flatMap(mount -> of(scheme + master, mount).lines())
          .forEach(line -> output.note(output.name(line)));
    } catch (MetadataException e) {
      output.warn("cannot print the commands for the webhook: " + e.getMessage());
    }
  }

  static String of(String master, MountEntry mount) {
    String url =
        master
            + "/events"
            + URLEncoder.encode(mount.getPath(), StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("+", "%20")
                .replace("*", "%2A");
    String[] store = mount.getStoreUri().replaceFirst("^\\w+://", "").split("/", 2);
    String prefix =
        store.length < 2 || store[1].isEmpty()
            ? ""
            : " --prefix " + ShellWords.quote(store[1].replaceFirst("/?$", "/"));
    return String.format(
        Locale.ROOT,
        TEXT,
        url,
        "cadastre" + mount.getMountId(),
        store[0],
        prefix,
        ShellWords.quote(mount.getPath()));
  }
}
