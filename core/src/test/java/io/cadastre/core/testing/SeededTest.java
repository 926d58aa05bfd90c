package io.cadastre.core.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/** A random test whose first parameter is its seed. It runs once for each of its {@link Seeds}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
@ArgumentsSource(Seeds.class)
@ExtendWith(Seeds.class)
@Tag("seeded")
public @interface SeededTest {
  /** The fixed seeds. */
  long[] value() default {1};
}
