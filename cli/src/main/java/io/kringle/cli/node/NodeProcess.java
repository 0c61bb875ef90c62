package io.kringle.cli.node;

import io.kringle.Kringle;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.LeftMarker;
import io.kringle.node.process.NodeBuilder;
import io.kringle.node.spi.ApiFailures;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a node as the main activity of this process, and shuts it down on SIGTERM or SIGINT. */
final class NodeProcess {

  private NodeProcess() {}

  /**
   * Runs a node until it stops, and prints {@code ready id=… listen=… http=…} once it serves.
   *
   * @throws CommandFailure if the node cannot start or fails permanently
   */
  static int run(NodeConfig config) {
    try {
      Kringle node = NodeBuilder.start(config, Optional.empty()).toCompletableFuture().join();
      AtomicBoolean isOutputLost = new AtomicBoolean();
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> shutDown(node, isOutputLost), "kringle-leave"));
      printReady(node, isOutputLost);
      node.ended().toCompletableFuture().join();
      if (new LeftMarker(config).meansStandby()) {
        // An exit would only make the supervisor restart the process. This start never completes.
        NodeBuilder.start(config, Optional.empty()).toCompletableFuture().join();
      }
      return Exit.DONE;
    } catch (CompletionException failed) {
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      // Starting again would not help, just as with invalid settings.
      boolean hasLeft = new LeftMarker(config).refusesStart();
      throw new CommandFailure(
          hasLeft ? Exit.USAGE : Exit.FAILED, String.valueOf(cause.getMessage()));
    }
  }

  /**
   * Halts with code 0 after a graceful shutdown, and with 1 if it has put data at risk; otherwise
   * the JVM would report the signal.
   */
  private static void shutDown(Kringle node, AtomicBoolean isOutputLost) {
    Optional<Throwable> late =
        node.stop()
            .handle((done, failure) -> Optional.ofNullable(failure))
            .toCompletableFuture()
            .join();
    if (!isOutputLost.get() && !node.ended().toCompletableFuture().isCompletedExceptionally()) {
      Optional<String> message =
          late.map(failure -> "kringle: " + ApiFailures.cause(failure).getMessage());
      Logs.printLast(() -> message.ifPresent(System.err::println));
      Runtime.getRuntime().halt(late.isPresent() ? Exit.FAILED : Exit.DONE);
    }
  }

  /** If the line cannot be printed, the node shuts down and the process fails. */
  private static void printReady(Kringle node, AtomicBoolean isOutputLost) {
    boolean isPrinted = false;
    try {
      String http = node.httpEndpoint().orElse("-");
      System.out.println("ready id=" + node.id() + " listen=" + node.endpoint() + " http=" + http);
      System.out.flush();
      isPrinted = true;
    } finally {
      isOutputLost.set(!isPrinted);
    }
  }
}
