package io.kringle.webrtc;

import io.kringle.common.BoundedMap;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state of one browser that is connected to this node for WebRTC signalling. Thread-safe. */
final class BrowserSession {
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

  final String secret = SessionAddress.randomText();
  final String challenge = SessionAddress.randomText();
  final AtomicBoolean isChallengeUsed = new AtomicBoolean();
  final SessionAddress address;
  final EventQueue events;

  final SignalOutbox outbox;

  /** The peer id, once the browser has proved its key and the directory has this session. */
  volatile Optional<String> peer = Optional.empty();

  /** Whether the node is stopping, so that the browser is expected back at another node. */
  volatile boolean isMoving;

  /** The last sequence numbers of the most recent senders. Guarded by this. */
  private final Map<String, Long> sequences = BoundedMap.lru(MAX_SENDERS);

  BrowserSession(SessionAddress address, EventQueue events, SignalOutbox outbox) {
    this.address = address;
    this.events = events;
    this.outbox = outbox;
  }

  /** Sends an event, unless the browser is gone or its queue is full. */
  void emit(String type, Record data) {
    events.offer(QueuedEvent.of(QueuedEvent.json(type, data)));
  }

  /** Passes a signal to the browser, in the order of its sender. */
  synchronized DeliveryResult receive(String sender, long sequence, WebRtcJson.Signal signal) {
    if (sequence <= sequences.getOrDefault(sender, 0L)) {
      return DeliveryResult.LATE;
    }
    sequences.put(sender, sequence);

    return events.offer(QueuedEvent.of(QueuedEvent.json("signal", signal)))
        ? DeliveryResult.QUEUED
        : DeliveryResult.FULL;
  }
}
