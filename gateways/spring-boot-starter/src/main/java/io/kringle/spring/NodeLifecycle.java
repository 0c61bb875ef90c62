package io.kringle.spring;

import io.kringle.EntityDefinition;
import io.kringle.Kringle;
import io.kringle.node.process.NodeBuilder;
import io.kringle.node.process.PreparedNode;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/** Joins the ring when the application context starts, and stops the node when it stops. */
final class NodeLifecycle implements SmartLifecycle, DisposableBean {
  /**
   * Below the phases of the web server, message listeners and Spring's task executors, which use
   * the node; above the phase 0 of connection factories, which the node's handlers use.
   */
  private static final int PHASE = Integer.MAX_VALUE / 4;

  private final PreparedNode prepared;
  private final ObjectProvider<EntityDefinition<?, ?>> entities;
  private final ObjectProvider<KringleHandlers> handlers;
  private final ApplicationExecutors executors;
  private volatile boolean running;
  private volatile boolean stopped;

  NodeLifecycle(
      NodeBuilder builder,
      ObjectProvider<EntityDefinition<?, ?>> entities,
      ObjectProvider<KringleHandlers> handlers,
      ApplicationExecutors executors) {
    this.executors = executors;
    this.entities = entities;
    this.handlers = handlers;
    prepared =
        PreparedNode.of(
            builder,
            "cannot wait for the node while beans are being initialized or in"
                + " KringleHandlers.register, because it joins its ring only afterwards: move the"
                + " call to KringleHandlers.afterJoin");
  }

  Kringle node() {
    return prepared.node();
  }

  @Override
  public void start() {
    if (stopped) {
      throw new IllegalStateException(
          "a Kringle node cannot start again after it has stopped: create a new application"
              + " context");
    }
    entities.forEach(bean -> node().entities().register(bean));
    handlers.orderedStream().forEach(bean -> bean.register(node()));
    prepared.join();
    running = true;
    handlers.orderedStream().forEach(bean -> bean.afterJoin(node()));
  }

  @Override
  public void stop() {
    stopped = true;
    try {
      if (running) {
        executors.endIfClosing();
      }
    } finally {
      prepared.close();
      running = false;
    }
  }

  /** Releases the port and the data directory if the context failed before it started. */
  @Override
  public void destroy() {
    stop();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /**
   * Overrides a method of Spring 7, which would otherwise stop the nodes of cached test contexts.
   */
  public boolean isPauseable() {
    return false;
  }
}
