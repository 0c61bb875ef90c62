package io.kringle.webrtc;

import io.kringle.common.BoundedMap;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import java.util.Map;

/** Passes WebRTC signalling messages to a browser, in the order of each sender. Thread-safe. */
final class SignalInbox {
  private static final int MAX_SENDERS = 256;

  /** The response to a delivery. Nodes exchange the names. */
  enum DeliveryResult {
    QUEUED,
    FULL,
    /** A later signal has overtaken this one, whose sender has therefore timed out. */
    LATE,
    /** The node has no such session, or the delivery is forged. */
    ABSENT
  }

  private final EventQueue events;

  /** The last sequence numbers of the most recent senders. Guarded by this. */
  private final Map<String, Long> sequences = BoundedMap.lru(MAX_SENDERS);

  SignalInbox(EventQueue events) {
    this.events = events;
  }

  synchronized DeliveryResult add(String sender, long sequence, WebRtcJson.Signal signal) {
    if (sequence <= sequences.getOrDefault(sender, 0L)) {
      return DeliveryResult.LATE;
    }
    sequences.put(sender, sequence);

    return events.offer(QueuedEvent.of(QueuedEvent.json("signal", signal)))
        ? DeliveryResult.QUEUED
        : DeliveryResult.FULL;
  }
}
