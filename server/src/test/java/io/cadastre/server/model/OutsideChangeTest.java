package io.cadastre.server.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What the model expects of a change after another writer has changed the store. */
class OutsideChangeTest {
  private static final String FILE = "/rw/d/f";
  private static final List<Change> CHANGES =
      List.of(
          new Change.Remove(FILE, false, false, Change.Condition.NONE),
          new Change.Remove("/rw/d", true, false, Change.Condition.NONE),
          new Change.Move(FILE, "/rw/d/new", false),
          new Change.Move("/rw/d/other", FILE, true));

  private static Namespace after(OutsideChange outside) {
    Namespace namespace = new Namespace();
    StoreModel store = new StoreModel("/rw", true);
    namespace.mount(store);
    store.apply(new OutsideChange.Write(FILE, 1));
    store.apply(new OutsideChange.Write("/rw/d/other", 1));
    namespace.find("/rw").children.put("d", store.find("/rw/d").copy());
    store.apply(outside);
    return namespace;
  }

  @Test
  void aRewrittenFileIsNotDeletedMovedOrReplaced() {
    for (Change change : CHANGES) {
      assertTrue(
          after(new OutsideChange.Write(FILE, 1)).apply(change).storeDisagrees(), change::toString);
    }
  }

  @Test
  void aChangedModeDoesNotPreventTheChange() {
    for (Change change : CHANGES) {
      assertFalse(
          after(new OutsideChange.Chmod(FILE, 0600)).apply(change).storeDisagrees(),
          change::toString);
    }
  }

  /** Only after such a sync may a change index exceed that of the change. */
  @Test
  void onlyACreateWithParentsBelowALostDirectorySyncsItsAncestors() {
    OutsideChange loss = new OutsideChange.Erase("/rw/d");
    Change withParents = new Change.MakeFile("/rw/d/a/f", true, false);

    assertEquals(List.of("/rw", "/rw/d", "/rw/d/a"), after(loss).syncedBy(withParents));
    assertEquals(List.of(), after(loss).syncedBy(new Change.MakeFile("/rw/d/g", false, false)));
    assertEquals(List.of(), after(new OutsideChange.Write(FILE, 2)).syncedBy(withParents));
  }
}
