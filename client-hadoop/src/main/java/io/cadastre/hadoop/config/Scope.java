package io.cadastre.hadoop.config;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;

/**
 * Finds the scope that a job has asked for. Spark shares one file system between its queries, so
 * there the id is a local property, which Spark passes from the calling thread to its tasks. This
 * jar cannot link against Spark. Thread-safe.
 */
public final class Scope {
  private static final String GET_PROPERTY = "getLocalProperty";

  private final String configured;

  /** Null without Spark. */
  private final Spark spark;

  /**
   * @param scheme of the file system, which names the setting of Hadoop's cache
   * @throws IOException if that cache would give the configured scope to later jobs
   */
  public Scope(Configuration configuration, String scheme) throws IOException {
    configured = configuration.getTrimmed(Settings.SCOPE, "");
    String noCache = "fs." + scheme + ".impl.disable.cache";
    if (!configured.isEmpty() && !configuration.getBoolean(noCache, false)) {
      throw new IOException(
          Settings.SCOPE
              + " needs "
              + noCache
              + "=true, or later jobs in this JVM would share the scope and miss changes. In Spark,"
              + " set it as a local property instead; see docs/concepts/sync.md#scopes");
    }
    spark = Spark.in(configuration.getClassLoader());
  }

  /** The id for a read by the current thread; empty if it is in no scope. */
  public String current() throws IOException {
    try {
      String local = spark == null ? null : spark.localProperty();
      return local == null ? configured : local.trim();
    } catch (ReflectiveOperationException e) {
      throw new IOException("Cannot read Spark's local property " + Settings.SCOPE, e);
    }
  }

  private static final class Spark {
    private final Method currentTask;
    private final Method propertyOfTask;
    private final Method propertyOfContext;
    private final AtomicReference<?> activeContext;

    private Spark(ClassLoader loader) throws ReflectiveOperationException {
      Class<?> task = Class.forName("org.apache.spark.TaskContext", false, loader);
      Class<?> context = Class.forName("org.apache.spark.SparkContext", false, loader);
      Class<?> companion = Class.forName("org.apache.spark.SparkContext$", false, loader);
      currentTask = task.getMethod("get");
      propertyOfTask = task.getMethod(GET_PROPERTY, String.class);
      propertyOfContext = context.getMethod(GET_PROPERTY, String.class);
      // SparkContext.getActive would wait while another thread creates a context.
      Field active =
          Stream.of(companion.getDeclaredFields())
              .filter(field -> field.getName().endsWith("activeContext"))
              .findAny()
              .orElseThrow(NoSuchFieldException::new);
      active.setAccessible(true);
      activeContext = (AtomicReference<?>) active.get(companion.getField("MODULE$").get(null));
    }

    /** Null unless the loader has a Spark with these methods. Reads are then in no scope. */
    static Spark in(ClassLoader loader) {
      try {
        return new Spark(loader);
      } catch (ReflectiveOperationException | LinkageError e) {
        return null;
      }
    }

    /** Null if the property is not set. */
    String localProperty() throws ReflectiveOperationException {
      Object task = currentTask.invoke(null);
      if (task != null) {
        return (String) propertyOfTask.invoke(task, Settings.SCOPE);
      }
      Object context = activeContext.get();
      return context == null ? null : (String) propertyOfContext.invoke(context, Settings.SCOPE);
    }
  }
}
