package io.cadastre.server.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Which changes of another writer make the model expect that a delete or a rename is refused. */
class OutsideChangeTest {
  private static final String FILE = "/rw/d/f";
  private static final List<Change> CHANGES =
      List.of(
          new Change.Remove(FILE, false, false, Change.Condition.NONE),
          new Change.Remove("/rw/d", true, false, Change.Condition.NONE),
          new Change.Move(FILE, "/rw/d/new", false),
          new Change.Move("/rw/d/other", FILE, true));

  private static Verdict after(OutsideChange outside, Change change) {
    Namespace namespace = new Namespace();
    StoreModel store = new StoreModel("/rw", true);
    namespace.mount(store);
    store.apply(new OutsideChange.Write(FILE, 1));
    store.apply(new OutsideChange.Write("/rw/d/other", 1));
    namespace.find("/rw").children.put("d", store.find("/rw/d").copy());
    store.apply(outside);
    return namespace.apply(change);
  }

  @Test
  void aRewrittenFileIsNotDeletedMovedOrReplaced() {
    for (Change change : CHANGES) {
      assertTrue(
          after(new OutsideChange.Write(FILE, 1), change).storeDisagrees(), change::toString);
    }
  }

  @Test
  void aChangedModeDoesNotPreventTheChange() {
    for (Change change : CHANGES) {
      assertFalse(
          after(new OutsideChange.Chmod(FILE, 0600), change).storeDisagrees(), change::toString);
    }
  }
}
