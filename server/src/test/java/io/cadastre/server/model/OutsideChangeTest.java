package io.cadastre.server.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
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
          after(new OutsideChange.Write(FILE, 1)).applyOnce(change).storeDisagrees(),
          change::toString);
    }
  }

  @Test
  void aChangedModeDoesNotPreventTheChange() {
    for (Change change : CHANGES) {
      assertFalse(
          after(new OutsideChange.Chmod(FILE, 0600)).applyOnce(change).storeDisagrees(),
          change::toString);
    }
  }

  @Test
  void aCreateContinuesAfterADifference() {
    Namespace namespace = after(new OutsideChange.Erase("/rw/d"));

    assertTrue(namespace.apply(new Change.MakeFile("/rw/d/a/f", true, false)).ok());
    assertEquals(List.of("a"), List.copyOf(namespace.find("/rw/d").children.keySet()));
  }

  /** The simulation must reject a delete that succeeds on its first attempt. */
  @Test
  void aDeleteIsRefusedOnceAfterADifference() {
    Namespace namespace = after(new OutsideChange.Write(FILE, 2));
    Change delete = new Change.Remove(FILE, false, false, Change.Condition.NONE);

    assertFalse(namespace.apply(delete).matches(Optional.empty()));
    assertTrue(namespace.apply(delete).ok());
  }
}
