package io.kringle.beside;

/**
 * A benchmark's client for another product's task queue, which is compared with Kringle's. Each
 * worker process has one.
 */
interface ThirdPartyQueue extends AutoCloseable {
  /** Adds a task, and returns once the queue has accepted it. */
  void enqueue(byte[] body) throws Exception;

  /** Returns the address at which another process joins this queue. */
  String address();

  @Override
  void close();
}
