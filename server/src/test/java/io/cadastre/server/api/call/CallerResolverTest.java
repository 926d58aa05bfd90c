package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.Origin;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.transaction.access.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerResolverTest {
  private static final String CLIENT = "10.0.0.7:5000";
  private static final Principal MASTER =
      new Principal(
          "10.0.0.1:6000", new Principal.Proof("m2", List.of(), Principal.Kind.MASTER, null));

  private CallerResolver callers;

  @BeforeEach
  void configure(@TempDir Path directory) throws IOException {
    Path groups =
        Files.writeString(
            directory.resolve("groups"),
            "analysts = alice, carol\nadmins = carol, hive\noperators = carol, olga\n");
    callers =
        TestingCallers.with(
            Map.of(
                ConfigKeys.SECURITY_AUTHENTICATION, "certificate",
                ConfigKeys.SECURITY_IMPERSONATORS, "gateway, hive",
                ConfigKeys.SECURITY_IMPERSONATION_RULES, "hive=@analysts, hive = bob, trino=*",
                ConfigKeys.SECURITY_GROUPS_FILE, groups.toString()));
  }

  private static Principal user(String name, String... groups) {
    return new Principal(
        CLIENT, new Principal.Proof(name, List.of(groups), Principal.Kind.USER, null));
  }

  private static io.cadastre.core.api.proto.Caller named(String user, String... groups) {
    return io.cadastre.core.api.proto.Caller.newBuilder()
        .setUser(user)
        .addAllGroups(List.of(groups))
        .build();
  }

  private static void assertDenied(Runnable call, String words) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.PERMISSION_DENIED))
        .hasMessageContaining(words);
  }

  @Test
  void aLimitedImpersonatorActsOnlyForTheUsersAndGroupsOfItsRules() {
    assertThat(callers.resolve(named("alice"), user("hive")))
        .usingRecursiveComparison()
        .ignoringFields("recheck")
        .isEqualTo(
            new Caller("alice", List.of("analysts"), false, CLIENT, "certificate", "hive", ""));
    assertThat(callers.resolve(named("bob"), user("hive")).user()).isEqualTo("bob");
    assertThat(callers.resolve(named("dave"), user("trino")).user()).isEqualTo("dave");
    assertDenied(
        () -> callers.resolve(named("dave", "analysts"), user("hive")),
        "cadastre.security.impersonation.rules");
    assertDenied(() -> callers.resolve(named("bob"), user("alice")), "may not act as 'bob'");
  }

  @Test
  void aLimitedImpersonatorIsNeverPrivileged() {
    assertThat(callers.resolve(named("bob", "admins", "staff"), user("hive")).groups()).isEmpty();
    assertDenied(
        () -> callers.resolve(named("admin"), user("trino")), "cannot act as the superuser");

    Caller carol = callers.resolve(named("carol"), user("hive"));
    assertThat(carol.groups()).containsExactly("analysts");
    assertThat(callers.isOperator(carol)).isFalse();
    assertThat(callers.isOperator(callers.resolve(carol.forwarded(), MASTER))).isFalse();
    assertThat(callers.resolve(named(""), user("carol")).superuser()).isTrue();

    assertThat(callers.resolve(named(""), user("hive", "admins")).superuser()).isFalse();
    assertDenied(() -> callers.check(Right.OPERATOR, user("hive", "admins")), "not authorized");
  }

  @Test
  void anImpersonatorWithoutRulesChoosesTheUserAndItsGroups() {
    assertThat(callers.resolve(named("admin"), user("gateway")).superuser()).isTrue();
    assertThat(callers.resolve(named("alice", "staff"), user("gateway")).groups())
        .containsExactly("staff", "analysts");
  }

  @Test
  void mappedGroupsAddToThoseOfTheCredential() {
    assertThat(callers.resolve(named("alice", "admins"), user("alice", "staff")).groups())
        .containsExactly("staff", "analysts");
    callers.check(Right.OPERATOR, user("olga"));
    assertDenied(() -> callers.check(Right.SUPERUSER, user("olga")), "not authorized");
  }

  @Test
  void aServiceAccountIsInTheGroupsOfKubernetes() {
    assertThat(callers.resolve(named(""), user("system:serviceaccount:etl:spark")).groups())
        .containsExactly("system:serviceaccounts:etl", "system:serviceaccounts");
  }

  @Test
  void aForwardedCallKeepsItsOrigin() {
    Caller first = callers.resolve(named("alice"), user("hive"));
    assertThat(callers.resolve(first.forwarded(), MASTER))
        .usingRecursiveComparison()
        .ignoringFields("recheck")
        .isEqualTo(
            new Caller(
                "alice",
                List.of("analysts"),
                false,
                CLIENT,
                "certificate",
                "hive",
                MASTER.address()));
  }

  @Test
  void aClientCannotClaimAnOrigin() {
    Origin origin =
        Origin.newBuilder()
            .setAddress("10.9.9.9:1")
            .setAuthentication("token:x")
            .setImpersonator("trino")
            .build();
    io.cadastre.core.api.proto.Caller claim = named("bob").toBuilder().setOrigin(origin).build();
    for (String sender : List.of("bob", "hive", "gateway")) {
      assertThat(callers.resolve(claim, user(sender)))
          .usingRecursiveComparison()
          .ignoringFields("recheck")
          .isEqualTo(callers.resolve(named("bob"), user(sender)));
    }
    assertDenied(() -> callers.resolve(claim, user("alice")), "may not act as");

    // Without authentication a master looks like any client, so the line keeps the real peer too.
    assertThat(TestingCallers.simple().resolve(claim, Principal.unproven(CLIENT)))
        .usingRecursiveComparison()
        .ignoringFields("recheck")
        .isEqualTo(new Caller("bob", List.of(), false, "10.9.9.9:1", "", "", CLIENT));
    io.cadastre.core.api.proto.Caller fields =
        claim.toBuilder().setOrigin(origin.toBuilder().setAddress("a:1 by=x")).build();
    assertThatThrownBy(() -> TestingCallers.simple().resolve(fields, Principal.unproven(CLIENT)))
        .hasMessageContaining("is not HOST:PORT");
  }

  @Test
  void aCertificateOnlyClusterSaysWhatEnginesNeed() {
    assertThatThrownBy(() -> callers.resolve(named("bob"), Principal.unproven(CLIENT)))
        .hasMessageContaining("add token to cadastre.security.authentication");
  }

  /**
   * Covers an entry of {@code cadastre.security.impersonation.rules} that is malformed, names the
   * superuser, or names a group whose members the master cannot know. The error gives the entry and
   * the remedy. The master does not start.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hive=alice,bob | write ENGINE=bob
          hive=          | lacks a name
          hive=etl-*     | cannot be part of a name
          @engines=*     | must be one user
          hive=admin     | names the superuser
          admin=*        | names the superuser
          hive=@analysts | set cadastre.security.groups.file
          """)
  @Tag("bad-input:security.rules")
  void aWrongRuleIsRefusedWithItsRemedy(String rules, String words) {
    Map<String, String> settings =
        Map.of(
            "cadastre.security.superuser", "admin", "cadastre.security.impersonation.rules", rules);
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, settings))
        .hasMessageContaining(words);
  }
}
