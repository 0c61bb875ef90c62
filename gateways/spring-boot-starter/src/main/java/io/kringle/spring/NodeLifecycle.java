package io.kringle.spring;

import io.kringle.EntityDefinition;
import io.kringle.Kringle;
import io.kringle.common.io.Logs;
import io.kringle.node.process.NodeBuilder;
import io.kringle.node.process.PreparedNode;
import io.kringle.spring.cache.CachedMethods;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Joins the ring when the application context starts, and stops the node when it stops. */
final class NodeLifecycle implements SmartLifecycle, DisposableBean, BeanNameAware {
  /**
   * Below the phases of the web server, message listeners and Spring's task executors, which use
   * the node; above the phase 0 of connection factories, which the node's handlers use. For a bean
   * of a lower phase that uses the node, see {@link #beforeWait} and {@link #stopUsersFirst}.
   */
  private static final int PHASE = Integer.MAX_VALUE / 4;

  private static final Logger LOG = Logs.get(NodeLifecycle.class);

  private final PreparedNode prepared;
  private final ObjectProvider<EntityDefinition<?, ?>> entities;
  private final ObjectProvider<KringleHandlers> handlers;
  private final ApplicationExecutors executors;
  private final ConfigurableListableBeanFactory beans;
  private volatile String name = "";
  private volatile @Nullable KringleHandlers registering;
  private volatile boolean hasRegistered;
  private volatile boolean running;
  private volatile boolean stopped;

  NodeLifecycle(
      NodeBuilder builder,
      ObjectProvider<EntityDefinition<?, ?>> entities,
      ObjectProvider<KringleHandlers> handlers,
      ApplicationExecutors executors,
      ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    this.executors = executors;
    this.entities = entities;
    this.handlers = handlers;
    prepared = PreparedNode.of(builder, this::beforeWait);
  }

  /** A wait needs the ring. During the initialization of beans, no handler could serve it yet. */
  private void beforeWait() {
    KringleHandlers bean = registering;
    if (bean != null) {
      LOG.warn(
          "{} waits in register, so the node joins its ring now. The first calls to a service that"
              + " is registered later may fail with NO_SERVICE; to prevent that, move the wait to"
              + " KringleHandlers.afterJoin",
          bean.getClass().getName());
      prepared.join();
    } else if (isInitializingBeans()) {
      throw new IllegalStateException(
          "cannot wait for the node while beans are being initialized, because it joins its ring"
              + " only afterwards: move the call to KringleHandlers.afterJoin");
    } else {
      registerAndJoin();
    }
  }

  private boolean isInitializingBeans() {
    return !beans.isConfigurationFrozen()
        || Stream.of(beans.getBeanDefinitionNames()).anyMatch(beans::isCurrentlyInCreation);
  }

  @Override
  public void setBeanName(String name) {
    this.name = name;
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
    registerAndJoin();
    running = true;
    stopUsersFirst();
    handlers.orderedStream().forEach(bean -> bean.afterJoin(node()));
  }

  private void registerAndJoin() {
    if (!hasRegistered) {
      entities.forEach(bean -> node().entities().register(bean));
      for (KringleHandlers bean : handlers.orderedStream().toList()) {
        registering = bean;
        bean.register(node());
      }
      hasRegistered = true;
    }
    prepared.join();
  }

  /**
   * Spring stops a bean before one that it depends on, whatever their phases. But it follows only
   * direct dependencies, and does not know that a cached method depends on the node.
   */
  private void stopUsersFirst() {
    Deque<String> open = new ArrayDeque<>(List.of(beans.getDependentBeans(name)));
    beans.getBeanProvider(CachedMethods.class).ifAvailable(cached -> open.addAll(cached.beans()));
    Set<String> seen = new HashSet<>(List.of(name));
    while (!open.isEmpty()) {
      String user = open.remove();
      if (seen.add(user)) {
        beans.registerDependentBean(name, user);
        Collections.addAll(open, beans.getDependentBeans(user));
      }
    }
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
  @Override
  public boolean isPauseable() {
    return false;
  }
}
