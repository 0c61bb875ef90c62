package io.kringle.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/** Applies the settings below {@code kringle.log} to the log of {@code kringle node}. */
public final class NodeLogging {
  /** The name of the command's own appender. A user's Logback file lacks it, and is left alone. */
  public static final String APPENDER = "kringle-command";

  /** Referenced here because the JDK forgets the level of a logger that nobody holds. */
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("io.grpc");

  private NodeLogging() {}

  static void apply(NodeConfig.Logging settings) {
    GRPC.setUseParentHandlers(false);
    if (GRPC.getHandlers().length == 0) {
      GRPC.addHandler(new GrpcHandler());
    }
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    if (root.getAppender(APPENDER) instanceof OutputStreamAppender<ILoggingEvent> appender) {
      Level level = Level.toLevel(settings.level());
      context.getLogger("io.kringle").setLevel(level);
      root.setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
      if (level.isGreaterOrEqual(Level.INFO)) {
        // gRPC prints a stack trace for each bad connection, so a stranger could fill the log.
        GRPC.setLevel(java.util.logging.Level.SEVERE);
      }
      if (settings.format().equals("json")) {
        appender.setEncoder(new JsonLogEncoder());
      }
    }
  }

  /** Replaces the JDK's console handler, which would block the event loops of the mesh. */
  private static final class GrpcHandler extends Handler {
    @Override
    public void publish(LogRecord line) {
      boolean isFault = line.getLevel().intValue() >= java.util.logging.Level.WARNING.intValue();
      Logs.get(GRPC.getName())
          .atLevel(isFault ? org.slf4j.event.Level.WARN : org.slf4j.event.Level.INFO)
          .setCause(line.getThrown())
          .log(new SimpleFormatter().formatMessage(line));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
