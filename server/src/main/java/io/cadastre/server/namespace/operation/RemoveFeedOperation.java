package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.RemoveFeed;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.PutFeed;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/** Removes a feed with its changes. All of its positions expire. */
public final class RemoveFeedOperation implements Operation {
  private final NamespacePath path;

  public RemoveFeedOperation(RemoveFeed request) {
    this.path = NamespacePath.of(request.getPath());
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(CreateFeedOperation.LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "remove a feed");
    PutFeed feed =
        CreateFeedOperation.existing(context.view(), path)
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "There is no feed of " + path + "; `cadastre fs feed list` shows all feeds"));
    return new Plan.Commit(
        List.of(FeedRows.drop(feed.getId())), Done.newBuilder().setChanged(true).build());
  }
}
