package io.cadastre.core.testing;

import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterInfo;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The one place where a missing {@link Tool} skips a test; JUnit finds this extension on the class
 * path. A test that uses a tool without {@link Needs} fails even where the tool is installed.
 *
 * <p>With {@code -Dcadastre.test.hide.tools=true}, every tool counts as missing, and only the tests
 * that need one are considered. That runs the set-up and tear-down around them as on a bare
 * machine.
 */
public final class ToolCondition
    implements ExecutionCondition,
        BeforeAllCallback,
        BeforeClassTemplateInvocationCallback,
        BeforeEachCallback {
  /** The tools of the running test, or null outside JUnit. A JVM runs one test at a time. */
  private static volatile List<Tool> declared;

  static void checkDeclared(Tool tool) {
    if (declared != null && !declared.contains(tool)) {
      throw new IllegalStateException("Annotate this test with @Needs(Tool." + tool + ")");
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    declared = needs(context);
  }

  /** JUnit evaluates no condition for an invocation of a parameterized class. */
  @Override
  public void beforeClassTemplateInvocation(ExtensionContext context) {
    declared = needs(context);
    firstMissing(context).ifPresent(tool -> Assumptions.abort(tool.missingMessage()));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    declared = needs(context);
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    Optional<Tool> missing = firstMissing(context);
    if (missing.isPresent() && isSelected(context)) {
      return disabled(missing.get().missingMessage());
    }
    return Tool.HIDDEN && !containsTestsWithNeeds(context)
        ? disabled("Needs no tool")
        : enabled("No tool is missing");
  }

  /**
   * JUnit evaluates this extension before a test's own conditions. A test that this run does not
   * select must be skipped for that reason, because {@code scripts/test --strict} fails for a
   * missing tool.
   */
  private static boolean isSelected(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(
            context.getElement(), EnabledIfSystemProperty.class)
        .stream()
        .allMatch(condition -> {
          String value = System.getProperty(condition.named());
          return value != null && value.matches(condition.matches());
        });
  }

  private static Optional<Tool> firstMissing(ExtensionContext context) {
    return needs(context).stream().filter(tool -> !tool.isInstalled()).findFirst();
  }

  private static List<Tool> needs(ExtensionContext context) {
    ParameterInfo parameters = ParameterInfo.get(context);
    Stream<Field> constants =
        parameters == null
            ? Stream.empty()
            : parameters.getArguments().toList().stream().flatMap(ToolCondition::constant);
    return Stream.concat(
            Stream.concat(context.getElement().stream(), constants).flatMap(ToolCondition::needs),
            context.getParent().stream().flatMap(parent -> needs(parent).stream()))
        .toList();
  }

  private static Stream<Tool> needs(AnnotatedElement element) {
    return Stream.ofNullable(element.getAnnotation(Needs.class))
        .flatMap(needs -> Stream.of(needs.value()));
  }

  private static Stream<Field> constant(Object argument) {
    return argument instanceof Enum<?> value
        ? Stream.of(value.getDeclaringClass().getFields())
            .filter(field -> field.getName().equals(value.name()))
        : Stream.empty();
  }

  private static boolean containsTestsWithNeeds(ExtensionContext context) {
    return context
        .getTestMethod()
        .map(method ->
            AnnotationSupport.isAnnotated(method, TestTemplate.class)
                && ParameterInfo.get(context) == null
                && mayNeedTools(method))
        .orElseGet(() -> context.getTestClass().map(ToolCondition::mayNeedTools).orElse(true));
  }

  private static boolean mayNeedTools(Class<?> test) {
    return test != null
        && (test.isAnnotationPresent(Needs.class)
            || Stream.of(test.getDeclaredMethods()).anyMatch(ToolCondition::mayNeedTools)
            || Stream.of(test.getDeclaredClasses())
                .filter(inner -> inner.isAnnotationPresent(Nested.class))
                .filter(inner -> !test.isAssignableFrom(inner))
                .anyMatch(ToolCondition::mayNeedTools)
            || mayNeedTools(test.getSuperclass()));
  }

  private static boolean mayNeedTools(Method method) {
    return method.isAnnotationPresent(Needs.class)
        || Stream.of(method.getParameterTypes())
            .filter(Class::isEnum)
            .flatMap(type -> Stream.of(type.getFields()))
            .anyMatch(field -> field.isAnnotationPresent(Needs.class));
  }
}
