package io.cadastre.server.simulation.agent;

import io.cadastre.server.simulation.network.GrpcCalls;
import io.cadastre.server.simulation.scheduler.JdkCalls;
import io.cadastre.server.simulation.threads.SharedThreads;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.invoke.MethodHandles;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chooses the classes that are rewritten, and how. */
public final class Agent implements ClassFileTransformer {
  /** Libraries that block, read a clock or start threads in a simulated process. */
  private static final List<String> LIBRARIES =
      List.of(
          "io/grpc/",
          "com/codahale/",
          "com/github/benmanes/",
          "com/google/common/",
          "software/amazon/awssdk/");

  /** In the module tests/stores, so it is not on every class path. */
  private static final String SDK_CALLS = "io.cadastre.server.simulation.s3.SdkCalls";

  /** Their monitors stay real: the JDK does not block while it holds one. */
  private static final List<String> JDK =
      List.of("java/util/concurrent/", "java/util/ImmutableCollections");

  private static final List<String> EXEMPT =
      List.of("io/cadastre/server/simulation/scheduler/", "io/cadastre/server/simulation/agent/");

  /**
   * Methods at whose start another thread may run, although they do not block: the steps between
   * which the product's lock-free protocols must tolerate any delay.
   */
  private static final Map<String, Set<String>> PREEMPTION_POINTS =
      Map.of(
          "io/cadastre/journal/apply/ApplyEngine", Set.of("view", "publish", "applyBatch"),
          "io/cadastre/journal/raft/JournalWriter", Set.of("submit", "send"),
          "io/cadastre/journal/raft/LeaseClock", Set.of("isValid"),
          "io/cadastre/server/state/cache/DirectoryCache", Set.of("put", "invalidate"),
          "io/cadastre/server/state/cache/DirectoryFacts", Set.of("insert", "invalidate"),
          "io/cadastre/server/transaction/lock/LockTable", Set.of("acquire"));

  private final Redirections jdkCalls = Redirections.of(JdkCalls.class);
  private final Redirections allCalls = projectRedirections();

  private Agent() {}

  private static Redirections projectRedirections() {
    try {
      return Redirections.of(
          JdkCalls.class, GrpcCalls.class, SharedThreads.class, Class.forName(SDK_CALLS));
    } catch (ClassNotFoundException withoutS3) {
      return Redirections.of(JdkCalls.class, GrpcCalls.class, SharedThreads.class);
    }
  }

  /** Called by the JVM before {@code main}. */
  public static void premain(String arguments, Instrumentation instrumentation)
      throws UnmodifiableClassException, IllegalAccessException {
    MethodHandles.lookup().ensureInitialized(JdkCalls.class);
    Agent agent = new Agent();
    instrumentation.addTransformer(agent, true);
    instrumentation.retransformClasses(
        Arrays.stream(instrumentation.getAllLoadedClasses())
            .filter(instrumentation::isModifiableClass)
            .filter(loaded -> isIn(JDK, loaded.getName().replace('.', '/')))
            .toArray(Class<?>[]::new));
  }

  private static boolean isIn(List<String> prefixes, String name) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    try {
      if (name == null || isIn(EXEMPT, name)) {
        return null;
      }
      if (isIn(JDK, name)) {
        return Rewriter.rewrite(bytes, jdkCalls, Rewriter.Kind.JDK, Set.of());
      }
      if (name.startsWith("io/cadastre/")) {
        Set<String> points = PREEMPTION_POINTS.getOrDefault(name, Set.of());
        return Rewriter.rewrite(bytes, allCalls, Rewriter.Kind.PROJECT, points);
      }
      return isIn(LIBRARIES, name)
          ? Rewriter.rewrite(bytes, jdkCalls, Rewriter.Kind.LIBRARY, Set.of())
          : null;
    } catch (RuntimeException | LinkageError e) {
      // The JVM would ignore the exception and load the class unchanged.
      System.err.println("The simulation cannot rewrite " + name + ": " + e);
      Runtime.getRuntime().halt(2);
      throw e;
    }
  }
}
