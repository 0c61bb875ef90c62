package io.kringle.node.spi;

/** Chooses the thread on which the stage of a call completes and its callbacks run. */
@FunctionalInterface
public interface Completer {
  /** Completes each stage on the calling thread. */
  Completer DIRECT = (completion, demand) -> completion.run();

  /** Runs a completion exactly once; {@code demand} tells whether a thread waits for it. */
  void complete(Runnable completion, Demand demand);
}
