package io.cadastre.api;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes Java types by reflection: the given ones, and every Cadastre type that their signatures
 * lead to. Inherited members are listed under each type that has them, so a member may move to a
 * supertype. The members of generated protobuf classes follow from what {@link GrpcApi} describes.
 */
final class JavaApi {
  private static final int VISIBLE = Modifier.PUBLIC | Modifier.PROTECTED;

  private final Description description = new Description();
  private final Set<Class<?>> found = new HashSet<>();
  private final Deque<Class<?>> pending = new ArrayDeque<>();

  private JavaApi() {}

  static Description of(Collection<Class<?>> roots) throws IllegalAccessException {
    JavaApi api = new JavaApi();
    roots.forEach(api::reach);
    while (!api.pending.isEmpty()) {
      api.describe(api.pending.remove());
    }
    return api.description;
  }

  private void describe(Class<?> type) throws IllegalAccessException {
    String subject = type.getName();
    description.offer(subject, modifiers(type.getModifiers()) + kind(type) + variables(type));
    if (type.getPackageName().endsWith(".proto")) {
      return;
    }
    Arrays.stream(type.getDeclaredClasses()).forEach(this::reach);
    describeSupertypes(subject, type);
    if (!Modifier.isAbstract(type.getModifiers())) {
      description.offer(subject, "is not abstract");
    }
    if (isExtensible(type)) {
      description.offer(subject, "can be extended");
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor)) {
        description.offer(subject, signature(constructor, "new"));
      }
    }
    for (Field field : fields(type)) {
      describeField(subject, field);
    }
    for (Method method : methods(type)) {
      describeMethod(type, method);
    }
  }

  private void describeSupertypes(String subject, Class<?> type) {
    for (Type supertype : directSupertypes(type)) {
      Class<?> raw = raw(supertype);
      if (raw != Object.class && (raw.getModifiers() & VISIBLE) != 0) {
        description.offer(subject, "extends " + name(supertype));
      }
      if (isOurs(raw)) {
        describeSupertypes(subject, raw);
      }
    }
  }

  private void describeField(String subject, Field field) throws IllegalAccessException {
    int modifiers = field.getModifiers();
    String declaration =
        modifiers(modifiers) + name(field.getGenericType()) + " " + field.getName();
    if (!Modifier.isFinal(modifiers)) {
      description.offer(subject, "can assign " + field.getName());
    } else if (Modifier.isStatic(modifiers)
        && (field.getType().isPrimitive() || field.getType() == String.class)) {
      // The compiler copies such a value into the user's classes.
      field.setAccessible(true);
      declaration += " = " + String.valueOf(field.get(null)).replace("\n", "\\n");
    }
    description.offer(subject, declaration);
  }

  private void describeMethod(Class<?> type, Method method) {
    String subject = type.getName();
    int modifiers = method.getModifiers();
    if (isExtensible(type) && Modifier.isAbstract(modifiers)) {
      description.require(subject, "an implementation of " + erasure(method));
    }
    if (!isOurs(method.getDeclaringClass()) || repeatsForeignMethod(method)) {
      return;
    }
    description.offer(
        subject, signature(method, name(method.getGenericReturnType()) + " " + method.getName()));
    if (isExtensible(type) && !Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers)) {
      description.offer(subject, "can override " + erasure(method));
    }
  }

  /** Such an override, as of {@code toString}, can be removed without effect on a signature. */
  private static boolean repeatsForeignMethod(Method method) {
    return Stream.concat(
            Stream.of(Object.class),
            directSupertypes(method.getDeclaringClass()).stream().map(JavaApi::raw))
        .filter(supertype -> !isOurs(supertype))
        .flatMap(supertype -> Arrays.stream(supertype.getMethods()))
        .anyMatch(foreign ->
            erasure(foreign).equals(erasure(method))
                && foreign.getGenericReturnType().equals(method.getGenericReturnType())
                && Arrays.equals(foreign.getExceptionTypes(), method.getExceptionTypes()));
  }

  private String signature(Executable member, String resultAndName) {
    String variables = variables(member);
    String parameters = names(Arrays.stream(member.getGenericParameterTypes()), ", ");
    String exceptions =
        Arrays.stream(member.getGenericExceptionTypes())
            .filter(JavaApi::isChecked)
            .map(this::name)
            .sorted()
            .collect(Collectors.joining(", "));
    return modifiers(member.getModifiers())
        + (variables.isEmpty() ? "" : variables + " ")
        + resultAndName
        + "("
        + (member.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
        + ")"
        + (exceptions.isEmpty() ? "" : " throws " + exceptions);
  }

  private String variables(GenericDeclaration declaration) {
    List<String> variables = new ArrayList<>();
    for (TypeVariable<?> variable : declaration.getTypeParameters()) {
      String bounds = names(Arrays.stream(variable.getBounds()), " & ");
      variables.add(variable.getName() + (bounds.equals("Object") ? "" : " extends " + bounds));
    }
    return variables.isEmpty() ? "" : "<" + String.join(", ", variables) + ">";
  }

  private String names(Stream<Type> types, String separator) {
    return types.map(this::name).collect(Collectors.joining(separator));
  }

  /** The name of a type in a signature. The classes that it mentions become part of the API. */
  private String name(Type type) {
    reach(type);
    return type.getTypeName().replaceAll("\\bjava\\.lang\\.(?=[A-Z])", "");
  }

  private void reach(Type type) {
    if (type instanceof ParameterizedType parameterized) {
      reach(parameterized.getRawType());
      Arrays.stream(parameterized.getActualTypeArguments()).forEach(this::reach);
    } else if (type instanceof WildcardType wildcard) {
      Arrays.stream(wildcard.getUpperBounds()).forEach(this::reach);
      Arrays.stream(wildcard.getLowerBounds()).forEach(this::reach);
    } else if (type instanceof GenericArrayType array) {
      reach(array.getGenericComponentType());
    } else if (type instanceof Class<?> plain) {
      if (plain.isArray()) {
        reach(plain.getComponentType());
      } else if (isOurs(plain) && (plain.getModifiers() & VISIBLE) != 0 && found.add(plain)) {
        pending.add(plain);
      }
    }
  }

  private static List<Field> fields(Class<?> type) {
    return Stream.concat(
            classAndSuperclasses(type).flatMap(each -> Arrays.stream(each.getDeclaredFields())),
            Arrays.stream(type.getFields()))
        .filter(field -> isVisible(field) && isOurs(field.getDeclaringClass()))
        .toList();
  }

  /** Declared and inherited; of several with one signature, the one that overrides the others. */
  private static Collection<Method> methods(Class<?> type) {
    Map<String, Method> methods = new HashMap<>();
    Stream.concat(
            classAndSuperclasses(type).flatMap(each -> Arrays.stream(each.getDeclaredMethods())),
            Arrays.stream(type.getMethods()))
        .filter(JavaApi::isVisible)
        .forEach(method -> methods.putIfAbsent(erasure(method), method));
    return methods.values();
  }

  private static Stream<Class<?>> classAndSuperclasses(Class<?> type) {
    return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass);
  }

  private static List<Type> directSupertypes(Class<?> type) {
    return Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()),
            Arrays.stream(type.getGenericInterfaces()))
        .toList();
  }

  private static Class<?> raw(Type supertype) {
    return (Class<?>)
        (supertype instanceof ParameterizedType generic ? generic.getRawType() : supertype);
  }

  private static String erasure(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(Collectors.joining(", ", method.getName() + "(", ")"));
  }

  private static String modifiers(int modifiers) {
    return Modifier.toString(modifiers & (VISIBLE | Modifier.STATIC)) + " ";
  }

  private static String kind(Class<?> type) {
    if (type.isInterface()) {
      return "interface";
    }
    if (type.isEnum()) {
      return "enum";
    }
    return type.isRecord() ? "record" : "class";
  }

  private static boolean isExtensible(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers())
        && !type.isSealed()
        && (type.isInterface()
            || Arrays.stream(type.getDeclaredConstructors()).anyMatch(JavaApi::isVisible));
  }

  private static boolean isChecked(Type exception) {
    return !(exception instanceof Class<?> plain
        && (RuntimeException.class.isAssignableFrom(plain) || Error.class.isAssignableFrom(plain)));
  }

  private static boolean isVisible(Member member) {
    return (member.getModifiers() & VISIBLE) != 0 && !member.isSynthetic();
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.cadastre.");
  }
}
