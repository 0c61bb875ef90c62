package io.kringle.cli.node;

import io.kringle.Kringle;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.StandardOutput;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.LeftMarker;
import io.kringle.node.process.NodeBuilder;
import io.kringle.node.spi.ApiFailures;
import java.util.Optional;
import java.util.concurrent.CompletionException;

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
      Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(node), "kringle-leave"));
      printReady(node);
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
  private static void shutDown(Kringle node) {
    Optional<Throwable> late =
        node.stop()
            .handle((done, failure) -> Optional.ofNullable(failure))
            .toCompletableFuture()
            .join();
    if (!node.ended().toCompletableFuture().isCompletedExceptionally()) {
      Optional<String> message =
          late.map(failure -> "kringle: " + ApiFailures.cause(failure).getMessage());
      Logs.printLast(() -> message.ifPresent(Terminal::note));
      Runtime.getRuntime().halt(late.isPresent() ? Exit.FAILED : Exit.DONE);
    }
  }

  /** A node that already serves does not stop because the disk of its log is full. */
  private static void printReady(Kringle node) {
    try {
      String http = node.httpEndpoint().orElse("-");
      System.out.println("ready id=" + node.id() + " listen=" + node.endpoint() + " http=" + http);
      System.out.flush();
    } catch (StandardOutput.Lost lost) {
      Logs.get(NodeProcess.class)
          .warn("The node is ready, but cannot write to standard output: {}", lost.getMessage());
    }
  }
}
