package io.kringle.spring;

import io.kringle.Kringle;

/**
 * A bean that starts handlers: services and workers in {@link #register}, and subscriptions, groups
 * and watches in {@link #afterJoin}. When the application stops, the node waits for running
 * handlers before any bean is destroyed.
 *
 * <p>Each method is called once, in the order of the beans' {@code @Order}. If a method throws, the
 * application does not start.
 *
 * <pre>{@code
 * KringleHandlers echo =
 *     node -> node.services().service("echo", String.class, String.class).handle(text -> text);
 * }</pre>
 */
@FunctionalInterface
public interface KringleHandlers {
  /**
   * Registers services, workers and listeners, so that even the first request from another node
   * finds its handler. Called after all singletons have been initialized.
   *
   * @param node has not joined its ring yet. The first wait for an operation makes it join at once,
   *     ahead of the services that are registered later, so prefer {@link #afterJoin} for waits
   */
  void register(Kringle node);

  /**
   * Subscribes to topics, joins groups, opens watches, or waits for any other operation. Called
   * before the web server, scheduled tasks and message listeners start.
   *
   * @param node has joined its ring
   */
  default void afterJoin(Kringle node) {}
}
