package io.kringle.beside;

/** A third-party queue to compare with Kringle's, as seen by one worker process. */
interface Anchor extends AutoCloseable {
  /** Adds a task, and returns once the queue has accepted it. */
  void enqueue(byte[] body) throws Exception;

  /** What another process needs to work on the same queue. */
  String address();

  @Override
  void close();
}
