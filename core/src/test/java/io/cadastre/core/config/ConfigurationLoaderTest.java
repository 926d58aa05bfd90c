package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationLoaderTest {
  @TempDir Path dir;
  private Path file;

  @BeforeEach
  void chooseFile() {
    file = dir.resolve("x.properties");
  }

  private Configuration master(String text, String... overrides) throws IOException {
    Files.writeString(file, text);
    return ConfigurationLoader.load(
        ConfigScope.MASTER, file, ConfigurationLoader.overrides(List.of(overrides)));
  }

  private void refused(String text, String message, String... overrides) {
    assertThatThrownBy(() -> master(text, overrides))
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessage(message.replace("FILE", file.toString()));
  }

  @Test
  void valuesAndWhereTheyComeFrom() throws IOException {
    Configuration configuration =
        master(
            "# comment\ncadastre.master.name = m1 \ncadastre.master.lock.timeout=3s\n",
            "-Dcadastre.master.lock.timeout=4s",
            "-Dcadastre.master.call.timeout=1s",
            "-Dcadastre.master.call.timeout=2s");
    assertThat(configuration.get(ConfigKeys.MASTER_NAME)).isEqualTo("m1");
    assertThat(configuration.origin(ConfigKeys.MASTER_NAME)).isEqualTo(file + ":2");
    assertThat(configuration.get(ConfigKeys.LOCK_TIMEOUT)).hasSeconds(4);
    assertThat(configuration.origin(ConfigKeys.LOCK_TIMEOUT)).isEqualTo("-D");
    assertThat(configuration.get(ConfigKeys.CALL_TIMEOUT)).hasSeconds(2);
    assertThat(configuration.origin(ConfigKeys.CALLS_MAX)).isEqualTo("default");
    assertThat(configuration.isSet(ConfigKeys.CALLS_MAX)).isFalse();
    assertThat(configuration.explicit())
        .isEqualTo(
            Map.of(
                "cadastre.master.name", "m1",
                "cadastre.master.lock.timeout", "4s",
                "cadastre.master.call.timeout", "2s"));
  }

  @Test
  void oneFileServesMastersAndClients() throws IOException {
    String text = "cadastre.masters=a:1\ncadastre.master.name=m1\n";
    assertThat(master(text).get(ConfigKeys.MASTERS)).containsExactly(new HostPort("a", 1));
    assertThat(
            ConfigurationLoader.load(ConfigScope.CLIENT, file, Map.of())
                .get(ConfigKeys.MASTER_NAME))
        .isEqualTo("m1");
  }

  @Test
  void anOverrideOfAnotherScopeIsRefused() {
    refused(
        "",
        "cadastre.masters: has no effect here; its scope is CLIENT, not MASTER; -D",
        "-Dcadastre.masters=a:1");
  }

  @Test
  void unknownKeysAreRefusedWithTheNearestOne() {
    refused(
        "\ncadastre.master.nam=m1\n",
        "cadastre.master.nam: there is no such key; did you mean cadastre.master.name?; FILE:2");
    refused(
        "",
        "cadastre.master.nme: there is no such key; did you mean cadastre.master.name?; -D",
        "-Dcadastre.master.nme=m1");
    refused(
        "master.name=m1",
        "master.name: there is no such key; docs/reference/configuration.md lists them all; FILE:1");
  }

  /** Covers several mistakes. The master reports all of them together, one per line. */
  @Test
  @Tag("bad-input:config.many")
  void allProblemsAreReportedAtOnce() {
    refused(
        """
        cadastre.master.calls.max=many
        cadastre.master.http.enabled=perhaps
        cadastre.master.name=m1
        cadastre.master.name=m1
        """,
        """
        cadastre.master.calls.max: got 'many' (not a whole number); expected a whole number from 1 \
        to 10000000; FILE:1
        cadastre.master.http.enabled: got 'perhaps'; expected true or false; FILE:2
        cadastre.master.name: set twice, at FILE:3 and at FILE:4; remove one of them\
        """);
  }

  @Test
  void keysInCapitalsAreRefusedWithTheNearestOne() {
    refused(
        "CADASTRE.MASTER.NAME=m1",
        "CADASTRE.MASTER.NAME: there is no such key; did you mean cadastre.master.name?; FILE:1");
  }

  @Test
  void blanksAndQuotesAroundAValueAreNoPartOfIt() throws IOException {
    Configuration configuration =
        master(
            """
            \u00a0cadastre.master.lock.timeout\u00a0=\u00a0'10s'\u00a0
            cadastre.master.storage.dir="/srv/my store"
            cadastre.security.supergroup=\u201cadmins\u201d
            """,
            "-Dcadastre.master.ufs.plugins.dir='/srv/$a #1'");
    assertThat(configuration.get(ConfigKeys.LOCK_TIMEOUT)).hasSeconds(10);
    assertThat(configuration.get(ConfigKeys.MASTER_STORAGE_DIR))
        .isEqualTo(Path.of("/srv/my store"));
    assertThat(configuration.shown(ConfigKeys.SECURITY_SUPERGROUP)).isEqualTo("admins");
    assertThat(configuration.get(ConfigKeys.UFS_PLUGINS_DIR)).isEqualTo(Path.of("/srv/$a #1"));
  }

  /** Each of these lines is refused with its place and this cause. */
  private void refusedFor(String cause, String... lines) {
    for (String line : lines) {
      assertThatThrownBy(() -> master("\n" + line))
          .hasMessageStartingWith(line.substring(0, line.indexOf('=')) + ": ")
          .hasMessageContaining(cause)
          .hasMessageEndingWith("; " + file + ":2");
    }
  }

  /**
   * Covers a user id without a name, as in a container. The error says to set {@code
   * cadastre.security.superuser}.
   */
  @Test
  @Tag("bad-input:config.superuser")
  void aUserIdWithoutANameIsNoSuperuser() {
    assertThatThrownBy(() -> master("cadastre.security.superuser=?"))
        .hasMessageContaining(
            "user id of this process has no name; set cadastre.security.superuser");
  }

  /**
   * Covers {@code oidc} without an issuer or an audience, or an issuer that is not HTTPS. The error
   * names the missing key, or asks for an {@code https://} URL.
   */
  @Test
  @Tag("bad-input:config.issuer")
  void anIssuerNeedsAnAudienceAndEncryption() {
    assertThatThrownBy(() -> master("cadastre.security.authentication=simple, oidc"))
        .hasMessageContaining("needs cadastre.security.oidc.issuer")
        .hasMessageContaining("needs cadastre.security.oidc.audience");
    assertThatThrownBy(() ->
            master(
                "cadastre.security.authentication=simple, oidc\n"
                    + "cadastre.security.oidc.audience=cadastre\n"
                    + "cadastre.security.oidc.issuer=http://login.example.com"))
        .hasMessageContaining("expected a URL that begins with https://");
  }

  /**
   * Covers a comment after a value. The error says that the comment would become part of the value
   * and needs its own line.
   */
  @Test
  @Tag("bad-input:config.comment")
  void aCommentBehindAValueIsNoPartOfAPath() {
    refusedFor(
        "a comment after a value would become part of it; put the comment on its own line",
        "cadastre.master.storage.dir=/srv/store  # the fast disk",
        "cadastre.master.storage.dir=\"/srv/store\"  # the fast disk",
        "cadastre.master.lock.timeout=10s # patient");
  }

  /**
   * Covers a value that seems to end with a comment of another format, such as {@code /srv/x ;
   * disk}. The error says to start a comment with {@code #}, or to put the value in quotes.
   */
  @Test
  @Tag("bad-input:config.remark")
  void aValueThatSeemsToEndWithACommentMustBeQuoted() throws IOException {
    refusedFor(
        "start a comment with #, separate entries with commas, or put the value in quotes",
        "cadastre.master.storage.dir=/srv/store ; the fast disk",
        "cadastre.master.storage.dir=/srv/store; fast",
        "cadastre.master.storage.dir=/srv/store;",
        "cadastre.security.groups.file=/etc/groups // from LDAP",
        "cadastre.security.operators=ops -- on call",
        "cadastre.security.impersonation.rules=hive=alice ;hive=*");

    assertThat(
            master("; a comment\ncadastre.master.storage.dir=\"/srv/a ; b\"")
                .get(ConfigKeys.MASTER_STORAGE_DIR))
        .isEqualTo(Path.of("/srv/a ; b"));
  }

  @Test
  void aNameFromAWebPageIsNotAnotherName() {
    refusedFor("a no-break space", "cadastre.security.operators=Domain\u00a0Admins");
  }

  @Test
  void anAmbiguousListOfUsersIsRefused() {
    for (String line :
        List.of(
            "impersonators=trino ; hive was removed",
            "impersonators=trino, Anna Schmidt",
            "impersonators=trino // hive",
            "impersonators=trino; hive",
            "impersonation.rules=hive=alice hive=*",
            "operators=ops, sre",
            "superuser=alice,bob",
            "supergroup=a;b")) {
      assertThatThrownBy(() -> master("cadastre.security." + line))
          .hasMessageContainingAll(line.substring(0, line.indexOf('=')), file + ":1");
    }
  }

  @Test
  void anEntryOfAListMayBeQuoted() throws IOException {
    Configuration configuration =
        master(
            """
            cadastre.security.impersonators="Anna Schmidt", 'a #1'
            cadastre.security.impersonation.rules=hive="Mary Ann", trino = 'a, b'
            """);

    assertThat(configuration.get(ConfigKeys.SECURITY_IMPERSONATORS))
        .containsExactly("Anna Schmidt", "a #1");
    assertThat(configuration.get(ConfigKeys.SECURITY_IMPERSONATION_RULES))
        .containsExactly(
            new ImpersonationRule("hive", "Mary Ann"), new ImpersonationRule("trino", "a, b"));
    assertThat(configuration.warnings(ConfigScope.MASTER)).isEmpty();
  }

  /** Covers an unmatched quote. The error says to remove the quotes. */
  @Test
  @Tag("bad-input:config.quote")
  void aLoneQuoteIsNoPartOfAPath() {
    refusedFor(
        "unbalanced quote; remove the quotes",
        "cadastre.master.storage.dir=\"/srv/store",
        "cadastre.master.storage.dir=/srv/store'");
  }

  /**
   * Covers {@code $HOME} or <code>${HOME}</code> in a value. The error says that variables are not
   * expanded.
   */
  @Test
  @Tag("bad-input:config.variable")
  void aVariableIsNoDirectoryOfThatName() {
    refusedFor(
        "variables are not expanded here; write the value itself",
        "cadastre.master.storage.dir=$HOME/store",
        "cadastre.master.storage.dir=\"${HOME}/store\"",
        "cadastre.security.superuser=$USER",
        "cadastre.master.bind.address=$HOST");
  }

  /**
   * Covers {@code file:///srv/x} or {@code D:/x} as a path. The error asks for a plain Linux path.
   */
  @Test
  @Tag("bad-input:config.path")
  void aUriOrAPathOfWindowsIsNoDirectoryOfThatName() {
    refusedFor(
        "a URI is not a path; write only the path",
        "cadastre.master.storage.dir=file:///srv/store");
    refusedFor("a Windows path; masters run on Linux", "cadastre.master.storage.dir=D:/store");
  }

  /**
   * Covers {@code CORP\admins}, where the properties format would drop the backslash. The error
   * says to double the backslash.
   */
  @Test
  @Tag("bad-input:config.backslash")
  void aBackslashIsNotLostFromAName() {
    refusedFor(
        "\\a would lose its backslash; write it twice",
        "cadastre.security.supergroup=CORP\\admins");
    refusedFor("write a literal backslash twice", "cadastre.security.supergroup=CORP\\nurses");
  }

  @Test
  void linesWithoutAKeyAreRefused() {
    refused("=x\n", "line without a key: expected key=value; FILE:1");
  }

  @Test
  void valuesThatContradictEachOtherAreRefused() {
    refused(
        "cadastre.master.raft.election.timeout.min=900ms",
        "cadastre.master.raft.election.timeout.min: '900ms' (FILE:1) must be less than"
            + " cadastre.master.raft.election.timeout.max: '900ms' (default)");
    refused(
        "cadastre.master.list.view.ttl=5s",
        "cadastre.master.list.view.idle: '60s' (default) must be at most"
            + " cadastre.master.list.view.ttl: '5s' (FILE:1)");
    refused(
        "cadastre.cluster.members=a=h:1:2:3,b=h:4:5:6",
        "cadastre.master.name: 'm1' (default) is not one of the members a, b of"
            + " cadastre.cluster.members (FILE:1)");
  }

  @Test
  void aHostToWhichRaftCannotConnectIsRefused() throws IOException {
    refused(
        "cadastre.cluster.members=m1=[::1]:1:2:3,m2=stack_master:4:5:6",
        "cadastre.cluster.members (FILE:1): masters cannot replicate to the host 'stack_master' of"
            + " m2; use an IP address, or a DNS name that has no underscore and whose last label"
            + " starts with a letter");
  }

  @Test
  void onlyLoopbackIsBoundUnlessAskedFor() throws IOException {
    refused(
        "cadastre.master.bind.address=0.0.0.0",
        "cadastre.master.bind.address: '0.0.0.0' (FILE:1) is not a loopback address, and callers"
            + " are not authenticated; use 127.0.0.1, or TLS with"
            + " cadastre.security.authentication=certificate (cadastre security init creates the files), or set cadastre.security.insecure.network=true to give everyone on that network full access");
    master("cadastre.master.bind.address=localhost");
    master("cadastre.master.bind.address=::1");
    master("cadastre.master.bind.address=0.0.0.0\ncadastre.security.insecure.network=true");
    String tls = "\ncadastre.tls.ca=/c\ncadastre.tls.certificate=/m\ncadastre.tls.key=/k\n";
    master(
        "cadastre.master.bind.address=0.0.0.0\ncadastre.security.authentication=CERTIFICATE" + tls);
    assertThatThrownBy(() ->
            master(
                "cadastre.master.bind.address=0.0.0.0\n"
                    + "cadastre.security.authentication=certificate, simple"
                    + tls))
        .hasMessageContaining("is not a loopback address");
    String all =
        "A master needs either all of cadastre.tls.ca, cadastre.tls.certificate and cadastre.tls.key,"
            + " or none; cadastre.tls.";
    refused("cadastre.tls.ca=/c\ncadastre.tls.key=/k", all + "certificate is missing");
    refused("cadastre.tls.key=/k", all + "key is set alone");
    refused(
        "cadastre.security.authentication=certificate",
        "cadastre.security.authentication: 'certificate' (FILE:1) needs TLS: set cadastre.tls.ca");
    refused(
        "cadastre.security.authentication=kerberos",
        "cadastre.security.authentication: got 'kerberos'; expected one or more of simple,"
            + " certificate, token, oidc; FILE:1");
    refused(
        "cadastre.security.authentication=token",
        "cadastre.security.authentication: 'token' (FILE:1) needs TLS: set cadastre.tls.ca");
  }

  @Test
  void clientsDoNotCareForTheRulesOfMasters() {
    Map<String, String> overrides = Map.of("cadastre.user.call.timeout", "1s");
    assertThat(
            ConfigurationLoader.load(ConfigScope.CLIENT, overrides)
                .get(ConfigKeys.USER_CALL_TIMEOUT))
        .hasSeconds(1);
  }

  @Test
  void filesThatCannotBeRead() throws IOException {
    String start = "The configuration file FILE ";
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, file, Map.of()))
        .hasMessage(
            (start + "does not exist; copy conf/cadastre-site.properties.template to create it")
                .replace("FILE", file.toString()));
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, dir, Map.of()))
        .hasMessageContaining("is a directory");
    refused("a=\\uzzzz", start + "cannot be read: line 1: Malformed \\uxxxx encoding.");
    refused(
        "#".repeat((1 << 20) + 1), start + "cannot be read: the file is larger than 1048576 bytes");
  }

  @Test
  void overridesOfTheWrongForm() {
    for (String argument : List.of("-D", "-Dx", "-D=1", "x=1", "--x=1")) {
      assertThatThrownBy(() -> ConfigurationLoader.overrides(List.of(argument)))
          .hasMessageContaining("expected -Dkey=value");
    }
    assertThat(ConfigurationLoader.overrides(List.of("-Da=b=c", "-Dd=")))
        .isEqualTo(Map.of("a", "b=c", "d", ""));
  }

  @Test
  void settingOneMore() {
    Configuration one = Configuration.defaults().with(ConfigKeys.CALLS_MAX, "5", "test");
    assertThat(one.get(ConfigKeys.CALLS_MAX)).isEqualTo(5);
    assertThat(one.origin(ConfigKeys.CALLS_MAX)).isEqualTo("test");
    assertThat(Configuration.defaults().get(ConfigKeys.CALLS_MAX)).isEqualTo(10_000);
  }
}
