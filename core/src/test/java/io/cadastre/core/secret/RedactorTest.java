package io.cadastre.core.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.token.AccessToken;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactorTest {
  private static final Redactor BY_FORM = Redactor.BY_FORM;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "authorization: Bearer hunter2",
        "http-outgoing-0 >> \"Authorization: AWS4-HMAC-SHA256 Credential=a, Signature=hunter2\"",
        "headers=[Cookie: hadoop.auth=u=a&s=hunter2]",
        "refused Bearer abcdefgh-hunter2",
        "got eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.hunter2 from the client",
        "X-Amz-Security-Token: hunter2",
        "x-amz-security-token:hunter2",
        "https://host/key?X-Amz-Signature=hunter2&X-Amz-Date=1",
        "https://account.blob.core.windows.net/c?sv=1&sig=hunter2",
        "{\"SecretAccessKey\" : \"two words hunter2\"}",
        "<SessionToken>hunter2</SessionToken>",
        "s3.secret.key=hunter2",
        "s3.secret.key = a,b;hunter2",
        "fs.azure.account.key.store.dfs.core.windows.net=hunter2",
        "AWS_ACCESS_KEY_ID=hunter2",
        "DB_PASS=hunter2",
        "option s3.secret.key: hunter2 is wrong",
        "-Djavax.net.ssl.keyStorePassword=hunter2",
        "password='two words hunter2'",
        "s3://user:hunter2@bucket/key",
        "s3://user:a/b+hunter2@bucket/key",
        "http://user:a@hunter2@proxy:3128/",
        "https://hunter2@host/",
        "-----BEGIN EC PRIVATE KEY-----\\nhunter2\\n-----END EC PRIVATE KEY-----",
        "|00000010| 68 75 6e 74 65 72 32 |hunter2|"
      })
  void findsASecretByItsForm(String line) {
    assertThat(BY_FORM.redact(line)).doesNotContain("hunter2").contains("***");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-11-21T10:15:30.123Z m1 user=alice op=create_token path=/a result=OK auth=token:abcd1234",
        "\tat io.cadastre.server.api.rpc.TokenCalls.check(TokenCalls.java:42)",
        "org.apache.hadoop.InvalidTokenException: the lease has expired",
        "s3.secret.key=file:/etc/cadastre/secret",
        "s3.secret.key=env:S3_SECRET",
        "cadastre.tls.key=/etc/cadastre/key.pem",
        "hdfs://namenode:8020/user/alice@example.com/table",
        "Cannot list key=/lake/a, bypass=true",
        "option azure.sas.token: is not a SAS token",
        "option s3.secret.key: contains a secret, which must not be written to the journal",
        "Only bearer tokens are accepted"
      })
  void leavesHarmlessTextAlone(String line) {
    assertThat(BY_FORM.redactLogLine(line)).isEqualTo(line);
  }

  @Test
  void keepsThePublicIdOfAToken() {
    AccessToken token = AccessToken.create();
    assertThat(BY_FORM.redact("path=/" + token.secretText() + " result=OK"))
        .isEqualTo("path=/cad_" + token.id() + "_*** result=OK");
  }

  @Test
  void hidesNetworkTrafficInHexadecimal() {
    String traffic = "417574686f72697a6174696f6e3a20";
    assertThat(BY_FORM.redact("not an SSL/TLS record: " + traffic + ", DATA bytes=" + traffic))
        .isEqualTo("not an SSL/TLS record: ***, DATA bytes=***");
  }

  @Test
  void hidesTheLinesOfAPrivateKeyInALog() {
    assertThat(BY_FORM.redactLogLine("MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCD+/a9z"))
        .isEqualTo("***");
    assertThat(BY_FORM.redactLogLine("9zQ=")).isEqualTo("***");
  }

  @Test
  void findsAKnownValueAnywhereAndInItsUrlEncoding() {
    Redactor redactor = new Redactor(List.of("wJal/rXU+tnF\n", "first line\nsecond line", "true"));
    assertThat(redactor.redact("awJal/rXU+tnFb wJal%2FrXU%2BtnF, second line is true"))
        .isEqualTo("a***b ***, *** is true");
  }

  @Test
  void overlappingSecretsAreHiddenCompletely() {
    Redactor redactor = new Redactor(List.of("abcdefgh", "efghijkl", "password"));
    assertThat(redactor.redact("<abcdefghijkl> password=other")).isEqualTo("<***> ***=***");
  }
}
