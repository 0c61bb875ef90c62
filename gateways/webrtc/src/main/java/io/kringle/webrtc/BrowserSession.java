package io.kringle.webrtc;

import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state of one browser that is connected to this node for WebRTC signalling. Thread-safe. */
final class BrowserSession {
  final String secret = SessionAddress.randomText();
  final String challenge = SessionAddress.randomText();
  final AtomicBoolean isChallengeUsed = new AtomicBoolean();
  final SessionAddress address;
  final EventQueue events;
  final SignalInbox inbox;
  final SignalOutbox outbox;

  /** The peer id, once the browser has proved its key and the directory has this session. */
  volatile Optional<String> peer = Optional.empty();

  /** Whether the node is stopping, so that the browser is expected back at another node. */
  volatile boolean isMoving;

  BrowserSession(SessionAddress address, EventQueue events, SignalOutbox outbox) {
    this.address = address;
    this.events = events;
    this.outbox = outbox;
    inbox = new SignalInbox(events);
  }

  /** Sends an event, unless the browser is gone or its queue is full. */
  void emit(String type, Record data) {
    events.offer(QueuedEvent.of(QueuedEvent.json(type, data)));
  }
}
