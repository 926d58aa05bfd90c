package io.cadastre.server.testing;

import io.cadastre.server.api.call.AuditLog;
import java.io.StringWriter;
import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;

/** Records the audit lines of the masters in this process that start while it is open. */
public final class RecordedAudit implements AutoCloseable {
  private final StringWriter text = new StringWriter();
  private final LoggerContext context = LoggerContext.getContext(false);

  public RecordedAudit() {
    WriterAppender appender = WriterAppender.newBuilder().setName("audit").setTarget(text).build();
    appender.start();
    LoggerConfig logger = new LoggerConfig(AuditLog.NAME, Level.INFO, false);
    logger.addAppender(appender, null, null);
    context.getConfiguration().addLogger(AuditLog.NAME, logger);
    context.updateLoggers();
  }

  public List<String> lines() {
    return text.toString().lines().toList();
  }

  @Override
  public void close() {
    context.getConfiguration().removeLogger(AuditLog.NAME);
    context.updateLoggers();
  }
}
