package io.kringle.beside;

/** A third-party task queue to compare with Kringle's, as seen by one worker process. */
interface ThirdPartyQueue extends AutoCloseable {
  /** Adds a task, and returns once the queue has accepted it. */
  void enqueue(byte[] body) throws Exception;

  /** Returns the address at which another process joins this queue. */
  String address();

  @Override
  void close();
}
