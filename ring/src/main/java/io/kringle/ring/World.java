package io.kringle.ring;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import java.time.DateTimeException;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/**
 * A protocol's only access to its environment: time, randomness, timers and the network. A real
 * node implements it on an actor, the simulator with virtual time and one seed. Protocol calls and
 * timers run one step at a time, never concurrently.
 */
public interface World extends Scheduler {

  /**
   * Reads a clock that also advances within a step, and while the process or machine is suspended.
   * Only differences are meaningful. Unlike the other methods, it may be called from any thread.
   */
  long clock();

  /**
   * Returns the {@link TimeOfDay} at the beginning of the step, in milliseconds since 1970. Like
   * {@link #now}, it is fixed during a step. Between steps it may jump in either direction, and it
   * differs between nodes, so use it for calendar times only, never for durations.
   */
  long wallClock();

  /** Returns whether {@link #wallClock} is {@linkplain TimeOfDay#isChecked checked}. */
  default boolean isWallClockChecked() {
    return true;
  }

  /**
   * Passes the source of {@link #wallClock} to the code that compares it with other nodes. A real
   * node does so at once, and a simulated one before the first clock is skewed.
   */
  default void monitorTimeOfDay(Consumer<TimeOfDay> monitor) {}

  /**
   * Sends a message to a peer, in order and at most once. A loss, if detected, is reported to
   * {@link Inbound#unreachable}. Messages between members that are {@linkplain Links.DirectMessage
   * relayed} may overtake each other when their route changes.
   *
   * @return false if the peer's send queue is full and the message was dropped
   */
  boolean send(Peer to, Message message);

  /** Sends to the node of this ring at an endpoint, or reports {@link Inbound#contactFailed}. */
  void contact(Endpoint to, Message message);

  /**
   * Reports an event to the operator, usually in the log. A protocol reports each event once; the
   * world limits the rate to about one line a second of each kind.
   */
  default void report(Event event) {}

  /**
   * Reports an exception whose effects the caller has contained, so that the node goes on. A real
   * node logs it. A test fails, because the exception reveals a defect.
   *
   * @param where the code that threw, as a noun phrase
   */
  default void contain(String where, RuntimeException fault) {
    throw fault;
  }

  /**
   * Protects the node from a response that a feature's callback cannot process. The exception is
   * {@linkplain #contain contained}, and the callback runs again with {@code OUTCOME_UNKNOWN}, so
   * that its operation ends as after a lost response. Only the exceptions that bad values cause are
   * contained: a violated invariant or a failure of the storage still restarts the node.
   */
  default <T> Consumer<Result<T>> guard(Consumer<Result<T>> callback) {
    return result -> {
      try {
        callback.accept(result);
      } catch (IllegalArgumentException
          | IndexOutOfBoundsException
          | NoSuchElementException
          | ArithmeticException
          | DateTimeException
          | ClassCastException
          | MalformedMessageException fault) {
        contain("the callback for a response", fault);
        if (result.isOk()) {
          callback.accept(
              Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "the response is invalid: " + fault));
        }
      }
    };
  }

  /** Returns the maximum size of the node's heap. A simulated node has the default heap. */
  default long maxHeapBytes() {
    return 512L << 20;
  }

  /** Returns the name service. */
  default HostResolver resolver() {
    return HostResolver.NONE;
  }

  /** Returns the node's connections. */
  default Links links() {
    return Links.NONE;
  }
}
