package io.kringle.cli.node;

import io.kringle.Kringle;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.process.NodeBuilder;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A node that is a process of its own: what the command line runs. */
final class NodeProcess {
  private static final int DONE = 0;
  private static final int FAILED = 1;

  private NodeProcess() {}

  /**
   * Runs a node until the process is asked to end, or the node breaks down for good. Says {@code
   * ready id=… listen=… http=…} on standard output once it serves, and on standard error, in one
   * line, why it does not. On SIGTERM and SIGINT the node leaves in order before the process ends.
   *
   * @return the exit code: 0 if it ended in order, 1 if it could not start or broke down
   */
  public static int run(NodeConfig config) {
    Kringle node;
    try {
      node = NodeBuilder.start(config, Optional.empty()).toCompletableFuture().join();
    } catch (CompletionException failed) {
      return complain(failed);
    }
    AtomicBoolean mute = new AtomicBoolean();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(node, mute), "kringle-leave"));
    say(ready(node), mute);
    try {
      node.ended().toCompletableFuture().join();
      return DONE;
    } catch (CompletionException failed) {
      return complain(failed);
    }
  }

  /**
   * Closing returns when the node has left. A process that was asked to end, and has, is done: the
   * runtime left alone would report the signal instead.
   */
  private static void leave(Kringle node, AtomicBoolean mute) {
    node.close();
    if (!mute.get() && !node.ended().toCompletableFuture().isCompletedExceptionally()) {
      System.out.flush();
      Runtime.getRuntime().halt(DONE);
    }
  }

  /** A node that cannot say where it is reached leaves again, and the process has failed. */
  private static void say(String line, AtomicBoolean mute) {
    boolean isSaid = false;
    try {
      System.out.println(line);
      System.out.flush();
      isSaid = true;
    } finally {
      mute.set(!isSaid);
    }
  }

  private static String ready(Kringle node) {
    return "ready id="
        + node.id()
        + " listen="
        + node.endpoint()
        + " http="
        + node.httpEndpoint().orElse("-");
  }

  private static int complain(CompletionException failed) {
    Throwable cause = failed.getCause() == null ? failed : failed.getCause();
    System.err.println("kringle: " + cause.getMessage());
    return FAILED;
  }
}
