package io.cadastre.core.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Skips a test class or method, before its set-up, if one of these tools is missing. On an enum
 * constant, it skips each invocation of a parameterized test that has the constant as an argument.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.FIELD})
@ExtendWith(ToolCondition.class)
public @interface Needs {
  Tool[] value();
}
