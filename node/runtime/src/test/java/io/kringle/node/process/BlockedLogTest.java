package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.kringle.Finding;
import io.kringle.Kringle;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Runs in a JVM of its own, since all nodes of a JVM share their log. */
@Isolated("it reads the log")
@Tag("integration")
final class BlockedLogTest {
  @Test
  void aNodeServesStopsAndExitsWhileItsAppenderBlocks() throws IOException, InterruptedException {
    assertThat(ChildApplication.run(ChildApplication.CLASS_PATH, Application.class))
        .endsWith("stopped");
  }

  /** Logs at every level, so that any line that bypasses the queue blocks its thread for ever. */
  static final class Application {
    private Application() {}

    public static void main(String[] arguments) {
      blockOtherThreads();
      try (Kringle node = Kringle.builder().startAndWait()) {
        Executor loop = new NodeRuntime().loop();
        Await.join(CompletableFuture.runAsync(Application::makeNettyWarn, loop));
        Await.await()
            .until(() ->
                node.health().await().warnings().stream()
                    .anyMatch(line -> line.contains(Finding.LOG_BLOCKED.code())));
      }
      System.out.println("stopped");
    }

    private static void makeNettyWarn() {
      var _ =
          ImmediateEventExecutor.INSTANCE
              .newPromise()
              .addListener(done -> {
                throw new IllegalStateException("a failing listener");
              })
              .setSuccess(null);
    }

    private static void blockOtherThreads() {
      Thread main = Thread.currentThread();
      UnsynchronizedAppenderBase<ILoggingEvent> appender =
          new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
              if (Thread.currentThread() != main) {
                new CompletableFuture<Void>().join();
              }
            }
          };
      appender.start();
      Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
      root.detachAndStopAllAppenders();
      root.addAppender(appender);
      root.setLevel(Level.TRACE);
    }
  }
}
