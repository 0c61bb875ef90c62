package io.kringle;

/**
 * Starts an instance of a {@linkplain KringleSingletons singleton}, a background job that runs on a
 * fixed number of nodes.
 */
@FunctionalInterface
public interface SingletonFactory {

  /**
   * Starts an instance, on a handler thread. The method may block, but must return once the
   * instance is running: until then the node cannot close it.
   *
   * @return the instance. Its {@code close} is called once, on a handler thread, and must return
   *     only when the work has stopped
   * @throws Exception to give up the slot, like {@link SingletonSlot#fail}
   */
  AutoCloseable start(SingletonSlot slot) throws Exception;
}
