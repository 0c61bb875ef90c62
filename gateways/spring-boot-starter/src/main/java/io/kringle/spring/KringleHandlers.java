package io.kringle.spring;

import io.kringle.Kringle;

/**
 * A bean that registers services, workers, subscribers or listeners before the node joins its ring.
 * When the application stops, the node waits for running handlers before any bean is destroyed.
 *
 * <pre>{@code
 * KringleHandlers echo =
 *     node -> node.services().service("echo", String.class, String.class).handle(text -> text);
 * }</pre>
 */
@FunctionalInterface
public interface KringleHandlers {

  /**
   * Registers handlers. Called once, after all singletons have been initialized, in the order of
   * the beans' {@code @Order}. If this method throws, the application does not start.
   *
   * @param node has not joined yet. Operations such as subscriptions start when it has; waiting for
   *     them here throws {@link IllegalStateException}
   */
  void register(Kringle node);
}
