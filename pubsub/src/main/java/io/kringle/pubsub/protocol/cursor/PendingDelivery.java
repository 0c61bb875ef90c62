package io.kringle.pubsub.protocol.cursor;

/** A delivered message that awaits its acknowledgement. Running it acknowledges the message. */
final class PendingDelivery implements Runnable {
  private final TopicCursor cursor;
  private final long sequence;
  private final int bytes;
  private boolean isDone;

  PendingDelivery(TopicCursor cursor, long sequence, int bytes) {
    this.cursor = cursor;
    this.sequence = sequence;
    this.bytes = bytes;
  }

  long sequence() {
    return sequence;
  }

  int bytes() {
    return bytes;
  }

  boolean isDone() {
    return isDone;
  }

  @Override
  public void run() {
    if (!isDone) {
      isDone = true;
      cursor.done();
    }
  }
}
