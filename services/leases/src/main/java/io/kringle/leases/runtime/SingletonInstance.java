package io.kringle.leases.runtime;

import io.kringle.Lease;
import io.kringle.SingletonFactory;
import io.kringle.SingletonSlot;
import io.kringle.node.spi.Handlers;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts and stops one instance of a background job (a singleton), and then releases its lease.
 * Thread-safe.
 */
final class SingletonInstance implements SingletonSlot {

  private final Lease lease;
  private final Handlers handlers;
  private final EndListener owner;
  private final String description;
  private final CompletableFuture<AutoCloseable> started = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /** Learns of the end of an instance, on any thread, before the lease is released. */
  interface EndListener {

    void stopping(boolean hasFailed);

    void closed(SingletonInstance instance);
  }

  SingletonInstance(Lease lease, Handlers handlers, EndListener owner, String description) {
    this.lease = lease;
    this.handlers = handlers;
    this.owner = owner;
    this.description = description;
  }

  void start(SingletonFactory factory) {
    handlers.run(description, () -> started.complete(create(factory)));
  }

  private AutoCloseable create(SingletonFactory factory) {
    if (isStopping.get() || !lease.isValid()) {
      return () -> {};
    }
    return call(() -> Objects.requireNonNull(factory.start(this), "the factory returned null"));
  }

  /** Closes the instance as soon as its factory has returned. */
  void stop(boolean hasFailed) {
    if (!isStopping.getAndSet(true)) {
      owner.stopping(hasFailed);
      var _ = started.thenAccept(job -> handlers.run(description, () -> close(job)));
    }
  }

  private void close(AutoCloseable job) {
    call(() -> {
      job.close();
      return job;
    });
    owner.closed(this);
    lease.close();
    closed.complete(null);
  }

  // Justification for catching everything: whatever the application throws, the slot must pass on.
  @SuppressWarnings("IllegalCatch")
  private AutoCloseable call(Callable<AutoCloseable> code) {
    try {
      return code.call();
    } catch (Throwable thrown) {
      handlers.failed(description, thrown);
      stop(true);
      return () -> {};
    }
  }

  /** Completes after the release of the lease. */
  CompletableFuture<Void> closed() {
    return closed;
  }

  boolean isStopping() {
    return isStopping.get();
  }

  @Override
  public int index() {
    return Integer.parseInt(lease.resource());
  }

  @Override
  public long token() {
    return lease.token();
  }

  @Override
  public boolean isValid() {
    return lease.isValid();
  }

  @Override
  public void fail(Throwable cause) {
    Objects.requireNonNull(cause, "the cause is null");
    if (!isStopping()) {
      handlers.failed(description, cause);
      stop(true);
    }
  }
}
