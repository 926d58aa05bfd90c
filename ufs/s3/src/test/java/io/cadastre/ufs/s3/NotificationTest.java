package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.s3.Notification.Told;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotificationTest {
  /** A record for the key {@code d/a+b}, which starts with these fields. */
  private static Set<Told> read(String fields) {
    return Notification.read(
        """
        {"Records":[{%s,"s3":{"bucket":{"name":"lake"},"object":{"key":"d/a+b"}}}]}
        """
            .formatted(fields));
  }

  @ParameterizedTest
  @CsvSource({
    "'\"ObjectCreated:Put\"', ENTRY, true",
    "'\"s3:ObjectRemoved:Delete\"', REMOVED, true",
    "'\"LifecycleExpiration:DeleteMarkerCreated\"', REMOVED, true",
    "'\"ObjectSynced:Delete\"', REMOVED, false",
    "null, REMOVED, false"
  })
  void anEventOfAnUnknownTypeMayBeARemoval(String name, Scope scope, boolean certain) {
    assertThat(read("\"eventSource\":\"ceph:s3\",\"eventName\":" + name))
        .containsExactly(new Told("lake", "d/a+b", scope, certain));
  }

  @Test
  void theKeyOfAnUnknownSenderIsReadBothWays() {
    assertThat(read("\"eventName\":\"ObjectCreated:Put\""))
        .extracting(Told::path)
        .containsExactlyInAnyOrder("d/a+b", "d/a b");
  }
}
