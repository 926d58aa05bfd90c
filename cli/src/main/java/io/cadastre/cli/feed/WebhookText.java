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

/** The commands that make MinIO, Ceph or Azure send its notifications to a mount's webhook. */
public final class WebhookText {
  /**
   * With --json, mc needs no terminal, but returns before the restart has begun, also with --wait.
   */
  private static final String TEXT =
      """
      Make the store send its events to %1$s
      Any master accepts them, so prefer a load balancer's address. Set SECRET to the mount's secret first.
      For MinIO, where ALIAS is its alias in mc:
        mc admin config set ALIAS notify_webhook:%2$s endpoint=%1$s auth_token="$SECRET" queue_dir=/var/lib/minio/events
        mc admin service restart --json ALIAS && sleep 5
        mc ready ALIAS
        mc event add ALIAS/%3$s arn:minio:sqs::%2$s:webhook --ignore-existing --event put,delete%4$s
      For Ceph, where RGW is the gateway's URL (test it first: version 16.2.15 then aborts on DeleteObjects).
      An older Ceph refuses the events of multisite sync or lifecycle rules, so the loop shows an error and omits them:
        topic=$(aws --endpoint-url "$RGW" sns create-topic --name %2$s --query TopicArn --output text \\
          --attributes "{\\"push-endpoint\\":\\"%1$s?secret=$SECRET\\",\\"persistent\\":\\"true\\"}")
        for more in ',"s3:ObjectLifecycle:Expiration:*","s3:ObjectSynced:*"' ',"s3:ObjectLifecycle:Expiration:*"' ''; do
          aws --endpoint-url "$RGW" s3api put-bucket-notification-configuration --bucket %3$s --notification-configuration \\
            "{\\"TopicConfigurations\\":[{\\"Id\\":\\"%2$s\\",\\"TopicArn\\":\\"$topic\\",\\"Events\\":[\\"s3:ObjectCreated:*\\",\\"s3:ObjectRemoved:*\\"$more]}]}" &&
            echo "Subscribed to creations and removals$more" && break
        done
      Then run: cadastre fs check-mount %5$s\
      """;

  /**
   * The filter is the whole container, because a rename is reported only under its new name. By
   * default, a subscription gets only BlobCreated and BlobDeleted.
   */
  private static final String AZURE_TEXT =
      """
      Make Event Grid send the container's events to %1$s
      It needs a public https address with a certificate of a public CA, so replace the host with that of your proxy or load balancer.
      Set SECRET to the mount's secret first.
        az eventgrid event-subscription create --name %2$s --endpoint "%1$s?secret=$SECRET" \\
          --source-resource-id "$(az storage account show --name %3$s --query id --output tsv)" \\
          --included-event-types Microsoft.Storage.BlobCreated Microsoft.Storage.BlobDeleted Microsoft.Storage.BlobRenamed \\
            Microsoft.Storage.DirectoryCreated Microsoft.Storage.DirectoryDeleted Microsoft.Storage.DirectoryRenamed \\
          --subject-begins-with %4$s --max-events-per-batch 100
      Without a hierarchical namespace, a write through the dfs endpoint sends no event, so also set a sync interval.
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
    if (MountOption.WEBHOOK_SECRETS.stream().noneMatch(options::containsKey)) {
      return;
    }
    try {
      var quorum = client.admin().quorum();
      String master =
          quorum.getMembersList().stream()
              .map(QuorumMember::getHttpAddress)
              .filter(http -> !http.isEmpty())
              .findFirst()
              .orElse("MASTER:HTTP-PORT");
      String scheme =
          address.configuration().get(ConfigKeys.TLS_CA).isPresent() ? "https://" : "http://";
      client.listMounts().value().getMountsList().stream()
          .filter(mount -> mount.getPath().equals(path.toString()))
          .flatMap(mount -> of(scheme + master, quorum.getClusterId(), mount).lines())
          .forEach(line -> output.note(output.name(line)));
    } catch (MetadataException e) {
      output.warn("cannot print the commands for the webhook: " + e.getMessage());
    }
  }

  static String of(String master, String clusterId, MountEntry mount) {
    String url =
        master
            + "/events"
            + URLEncoder.encode(mount.getPath(), StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("+", "%20")
                .replace("*", "%2A");
    String[] store = mount.getStoreUri().replaceFirst("^\\w+://", "").split("/", 2);
    int at = store[0].indexOf('@');
    if (at >= 0) {
      return String.format(
          Locale.ROOT,
          AZURE_TEXT,
          url,
          name(clusterId, mount).replace('_', '-'),
          store[0].substring(at + 1, store[0].indexOf('.', at)),
          ShellWords.quote("/blobServices/default/containers/" + store[0].substring(0, at) + "/"),
          ShellWords.quote(mount.getPath()));
    }
    String prefix =
        store.length < 2 || store[1].isEmpty()
            ? ""
            : " --prefix " + ShellWords.quote(store[1].replaceFirst("/?$", "/"));
    return String.format(
        Locale.ROOT,
        TEXT,
        url,
        name(clusterId, mount),
        store[0],
        prefix,
        ShellWords.quote(mount.getPath()));
  }

  /**
   * Differs between all clusters that share a store, because a clone gets a new id. It has no
   * hyphen, so it can also end the name of one of MinIO's environment variables.
   */
  private static String name(String clusterId, MountEntry mount) {
    return "cadastre" + mount.getMountId() + "_" + clusterId.replace("-", "");
  }
}
