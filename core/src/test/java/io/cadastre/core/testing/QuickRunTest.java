package io.cadastre.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuickRunTest {
  @Test
  void aClassIsSlowIfItReachesASlowLibraryOrFixture() {
    assertThat(QuickRun.whySlow(StartsProcess.class)).contains("starts a process");
    assertThat(QuickRun.whySlow(InheritsFixture.class)).contains("an example");
    assertThat(QuickRun.whySlow(Checkout.class)).isEmpty();
  }
}

// These are not nested, because nested classes refer to each other through their outer class.

class StartsProcess {
  final Object builder = new ProcessBuilder();
}

@Slow("an example")
class SlowFixture {}

class UsesFixture {
  SlowFixture fixture;
}

class InheritsFixture extends UsesFixture {}
