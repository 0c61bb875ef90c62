package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.testkit.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** A setup that keeps a node from joining its ring is explained in the log. */
@Isolated("it reads the log")
@Tag("integration")
final class SlowSetupTest {
  @Test
  void aSetupThatOutlastsTheStartTimeoutLogsTheWayOut() {
    CompletableFuture<String> warning = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            warning.complete(line.getFormattedMessage());
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger(SetupWatchdog.class);
    appender.start();
    logger.addAppender(appender);
    KringleFuture<Kringle> started =
        Kringle.builder().set("start-timeout", "200ms").beforeJoin(node -> warning.join()).start();
    try {
      assertThat(Await.join(warning)).contains("waiting for 200ms", "after startAndWait()");
    } finally {
      warning.complete("");
      logger.detachAppender(appender);
      // On a busy machine, the join itself may outlast so short a timeout.
      Await.join(started.thenCompose(Kringle::stop).exceptionally(late -> null));
    }
  }
}
