package io.kringle.beside;

/** A queue that Kringle's is measured beside, as one of the processes that work on it sees it. */
interface Anchor extends AutoCloseable {
  /** Adds a task, and returns once the queue has accepted it. */
  void enqueue(byte[] body) throws Exception;

  /** What another process needs to work on the same queue. */
  String address();

  @Override
  void close();
}
