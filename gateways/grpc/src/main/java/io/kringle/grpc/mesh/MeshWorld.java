package io.kringle.grpc.mesh;

import io.kringle.grpc.Flood;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The environment of a flooding {@link Mesh} peer: time, other peers and the ring's topic. Each
 * callback runs exactly once, after the method has returned, on the thread that runs the mesh.
 */
public interface MeshWorld {
  /**
   * Some peers respond to a flood only after about 3 s for each of their own neighbours. A failed
   * health check ends the calls to a dead peer much earlier.
   */
  Duration FLOOD_TIMEOUT = Duration.ofMinutes(2);

  /** The result of a call to a peer. */
  enum Reply {
    OK,
    /** The peer is overloaded; the call may be repeated. */
    BUSY,
    /** The peer will never accept this request. */
    REJECTED,
    /** The peer did not respond in time, or does not admit this node. */
    UNREACHABLE
  }

  /** The sequence numbers of the oldest and the latest message that the topic retains. */
  record Retained(long first, long last) {}

  /** Returns monotonic time. */
  long nanos();

  Instant now();

  RandomGenerator random();

  /** Introduces this node to a peer. Floods in flight do not delay the call. */
  void connect(MeshAddress peer, Consumer<Reply> done);

  /** Sends a flood; the timeout is {@link #FLOOD_TIMEOUT}. */
  void send(MeshAddress peer, Flood flood, Consumer<Reply> done);

  /** Closes the connections to a peer, and fails their calls. The next call opens a new one. */
  void disconnect(MeshAddress peer);

  /** Reads the state of the topic, and runs one of the two callbacks. */
  void describeTopic(Consumer<Retained> done, Runnable failed);

  /** Publishes a flood under its key, and reports whether the topic is known to have it. */
  void publish(Flood flood, Consumer<Boolean> done);

  /** Logs an event for the operator. */
  void report(String event);
}
