package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CreateToken;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.token.AccessToken;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Registers a token by its digest, so the token itself does not reach a master before it is used.
 * Also removes tokens that expired long ago, which bounds their number.
 */
public final class CreateTokenOperation implements Operation {
  /** The name of the lock for all changes of the token table. */
  static final String LOCK = "tokens";

  static final int MAX_TOKENS = 10_000;

  private static final Duration DEFAULT_LIFE = Duration.ofDays(90);

  /** How long an expired token is kept, so that its user gets an error that names the expiry. */
  private static final Duration KEPT_EXPIRED = Duration.ofDays(30);

  private static final int MAX_CHARACTERS = 255;
  private static final int MAX_GROUPS = 100;
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  private final CreateToken request;

  public CreateTokenOperation(CreateToken request) {
    this.request = request;
    if (!AccessToken.isId(request.getId()) || !DIGEST.matcher(request.getDigest()).matches()) {
      throw MetadataException.invalid(
          "token",
          "expected an id of 8 lowercase letters and digits, and a SHA-256 in hexadecimal");
    }
    checkName("user", request.getUser());
    request.getGroupsList().forEach(group -> checkName("groups", group));
    if (request.getGroupsCount() > MAX_GROUPS) {
      throw MetadataException.invalid("groups", "the maximum for a token is " + MAX_GROUPS);
    }
    if (request.getLifeMillis() < 0) {
      throw MetadataException.invalid("life", "the TTL of a token must not be negative");
    }
  }

  private static void checkName(String field, String name) {
    if (name.isEmpty() || name.length() > MAX_CHARACTERS) {
      throw MetadataException.invalid(
          field, "expected a name of 1 to " + MAX_CHARACTERS + " characters");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "create tokens");
    AppliedView view = context.view();
    TokenTable tokens = view.image(TokenRows.TABLE);
    if (tokens.byId(request.getId()).isPresent()) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS, "Token " + request.getId() + " already exists");
    }
    long now = context.nowMillis();
    List<JournalRecord> records = new ArrayList<>();
    for (KnownToken token : tokens.all()) {
      if (token.expiresMillis() < now - KEPT_EXPIRED.toMillis()) {
        records.add(TokenRows.remove(token.id()));
      }
    }
    if (tokens.all().size() - records.size() >= MAX_TOKENS) {
      throw new MetadataException(
          ErrorCode.TOO_LARGE,
          "The limit of " + MAX_TOKENS + " tokens has been reached; revoke some first");
    }
    records.add(TokenRows.put(row(context.caller().user(), now)));
    return new Plan.Commit(records, Done.newBuilder().setChanged(true).build());
  }

  private PutToken row(String createdBy, long now) {
    long life = request.getLifeMillis() == 0 ? DEFAULT_LIFE.toMillis() : request.getLifeMillis();
    return PutToken.newBuilder()
        .setId(request.getId())
        .setDigest(request.getDigest())
        .setUser(request.getUser())
        .addAllGroups(request.getGroupsList())
        .setCreatedBy(createdBy)
        .setCreatedMillis(now)
        .setExpiresMillis(life > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + life)
        .build();
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
