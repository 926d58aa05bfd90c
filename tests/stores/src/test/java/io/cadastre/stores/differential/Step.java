package io.cadastre.stores.differential;

import java.io.IOException;

/** One call, the tree that both sides had before it, and the outcome on each side. */
record Step(Store.Kind store, Tree before, Call call, Outcome bare, Outcome cadastre) {
  /** A call's result, and the contents of the store after it. */
  record Outcome(Result result, Tree tree) {}

  /** A failed call must change nothing, even if the store's own client does the same damage. */
  boolean isAcceptable() {
    return (!cadastre.result().failed() || failedCleanly())
        && (agrees() || Difference.of(this).isPresent());
  }

  boolean agrees() {
    return resultsAgree() && treesAgree();
  }

  boolean resultsAgree() {
    return bare.result().value().equals(cadastre.result().value());
  }

  boolean treesAgree() {
    return bare.tree().equals(cadastre.tree());
  }

  /** Whether the call failed through Cadastre, destroyed nothing and left no copy. */
  boolean failedCleanly() {
    return cadastre.result().failed() && cadastre.tree().equals(before);
  }

  /** Whether Cadastre returned this value and left this tree. */
  boolean returned(Object value, Tree tree) {
    return cadastre.equals(new Outcome(Result.returned(value), tree));
  }

  /** Whether Cadastre threw this exception and changed nothing. */
  boolean threw(Class<? extends Exception> type) {
    return failedCleanly() && cadastre.result().threw(type);
  }

  /** What the shrinker preserves, so that it does not drift to another fault. */
  String symptom() {
    return call.getClass().getSimpleName()
        + " "
        + summary(bare)
        + " on the bare store, and "
        + summary(cadastre)
        + " through Cadastre"
        + (cadastre.result().threw(IOException.class) ? ": " + cadastre.result().cause() : "");
  }

  private String summary(Outcome outcome) {
    if (!outcome.result().failed()) {
      return "succeeds";
    }
    boolean loses = !before.minus(outcome.tree()).entries().isEmpty();
    boolean adds = !outcome.tree().minus(before).entries().isEmpty();
    return "fails ("
        + outcome.result().value()
        + (loses ? ", removes entries" : "")
        + (adds ? ", adds entries" : "")
        + ")";
  }

  private String describe(Outcome outcome) {
    return outcome.result()
        + (outcome.tree().equals(before)
            ? ""
            : "\n  removed "
                + before.minus(outcome.tree())
                + ", added "
                + outcome.tree().minus(before));
  }

  @Override
  public String toString() {
    return "Bare store: " + describe(bare) + "\nCadastre: " + describe(cadastre);
  }
}
