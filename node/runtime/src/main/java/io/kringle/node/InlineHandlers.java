package io.kringle.node;

import io.kringle.node.spi.Handlers;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Handlers that run at once on the calling thread: on the event loop of a real node, or on the one
 * thread of a simulation.
 */
public final class InlineHandlers implements Handlers {
  private final BiConsumer<String, Runnable> running;
  private final HandlerFailureLog failures;

  /**
   * Makes such handlers.
   *
   * @param running runs a call; its first argument describes the handler
   */
  public InlineHandlers(BiConsumer<String, Runnable> running, HandlerFailureLog failures) {
    this.failures = failures;
    this.running = running;
  }

  @Override
  public void run(String handler, Runnable call) {
    running.accept(handler, call);
  }

  @Override
  public Executor inOrder(String handler) {
    return call -> running.accept(handler, call);
  }

  @Override
  public Executor concurrency(String handler) {
    return inOrder(handler);
  }

  @Override
  public void failed(String handler, Throwable thrown) {
    failures.report(handler, thrown);
  }

  @Override
  public Handlers onLoop() {
    return this;
  }
}
