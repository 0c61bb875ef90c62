package io.kringle.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import io.kringle.cli.node.NodeLogging;
import org.slf4j.Logger;

/**
 * Configures Logback to log to standard error. Logback finds this class through {@link
 * java.util.ServiceLoader}; it has no effect on other applications, which never call {@link
 * #choose}. Parsing a configuration file would take longer than most commands run.
 */
public final class CommandLogging extends ContextAwareBase implements Configurator {
  /** Names a configuration file, which takes precedence. */
  private static final String FILE = "logback.configurationFile";

  private enum Kind {
    NONE,
    NODE,
    ERRORS_ONLY
  }

  /** Static, because Logback creates its own instance. */
  private static volatile Kind chosen = Kind.NONE;

  /** Called by Logback. */
  public CommandLogging() {}

  /** Selects the configuration. Must be called before the first logger is created. */
  static void choose(boolean isQuiet) {
    if (System.getProperty(FILE) == null) {
      chosen = isQuiet ? Kind.ERRORS_ONLY : Kind.NODE;
    }
  }

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (chosen == Kind.NONE) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    context.getStatusManager().add(new NopStatusListener());
    if (chosen == Kind.ERRORS_ONLY) {
      // Injected faults would cause thousands of warnings, and events would bury the demo's output.
      log(context, "%-5level %logger{0} - %msg%n%ex", Level.ERROR);
    } else {
      log(context, "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} - %msg%n%ex", Level.WARN);
      // Includes the event log, io.kringle.events.
      context.getLogger("io.kringle").setLevel(Level.INFO);
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private static void log(LoggerContext context, String pattern, Level level) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(pattern);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName(NodeLogging.APPENDER);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(appender);
  }
}
