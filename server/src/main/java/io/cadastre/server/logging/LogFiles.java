package io.cadastre.server.logging;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractOutputStreamAppender;
import org.apache.logging.log4j.core.appender.FileManager;

/** Finds the file of a logger in the logging configuration. Stateless. */
public final class LogFiles {
  private LogFiles() {}

  /** The file to which a logger writes, if it has one. */
  public static Optional<Path> of(String logger) {
    LoggerContext context = LoggerContext.getContext(false);
    for (Appender appender :
        context.getConfiguration().getLoggerConfig(logger).getAppenders().values()) {
      if (appender instanceof AbstractOutputStreamAppender<?> stream
          && stream.getManager() instanceof FileManager file) {
        return Optional.of(Path.of(file.getFileName()).toAbsolutePath());
      }
    }
    return Optional.empty();
  }
}
