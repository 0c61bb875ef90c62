package io.kringle.node.process;

import akka.actor.AbstractActor;
import akka.event.Logging;
import io.kringle.common.io.Logs;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Sends Akka's warnings and errors through {@link Logs}. With a blocked log, Akka's own logger
 * would fail the start of a node, and its mailbox would grow without a bound. Akka creates this
 * actor by its name in {@code kringle-akka.conf}.
 */
public final class AkkaLogs extends AbstractActor {
  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            Logging.InitializeLogger.class,
            request -> getSender().tell(Logging.loggerInitialized(), getSelf()))
        .match(Logging.Error.class, error -> log(Level.ERROR, error, error.cause()))
        .match(Logging.Warning.class, warning -> log(Level.WARN, warning, null))
        .matchAny(lessSevere -> {})
        .build();
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private static void log(Level level, Logging.LogEvent event, @Nullable Throwable cause) {
    Logs.get(event.logClass())
        .atLevel(level)
        .setCause(cause == Logging.noCause() ? null : cause)
        .log(String.valueOf(event.message()));
  }
}
