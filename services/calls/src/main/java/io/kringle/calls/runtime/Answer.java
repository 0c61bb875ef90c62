package io.kringle.calls.runtime;

import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.timing.Timing;
import io.kringle.routing.Responder;
import org.jspecify.annotations.Nullable;

/** The pending response to a service call. It counts against the limits until it is released. */
final class Answer {
  final Timing timing;

  private final Responder responder;

  /** Replaces a failure, to tell the caller how to go on. Used in steps of the node. */
  private @Nullable Refusal refusal;

  /** Takes the request out of its queue. Used in steps of the node. */
  private Runnable withdraw = () -> {};

  private Runnable tell = () -> {};

  private volatile boolean isCancelled;

  /** The actions to run on release; null afterwards. Guarded by this. */
  private @Nullable Runnable released;

  private record Refusal(Failure.Kind kind, CallMessage message) {}

  Answer(Responder responder, Timing timing, Runnable released) {
    this.timing = timing;
    this.responder = responder;
    this.released = released;
  }

  /** Runs an action on release, or now if the request is already released. */
  void whenReleased(Runnable then) {
    synchronized (this) {
      Runnable earlier = released;
      if (earlier != null) {
        released =
            () -> {
              earlier.run();
              then.run();
            };
        return;
      }
    }
    then.run();
  }

  /** Called on any thread. */
  void release() {
    Runnable then;
    synchronized (this) {
      then = released;
      released = null;
    }
    if (then != null) {
      then.run();
    }
  }

  void whenCancelled(Runnable then) {
    withdraw = then;
  }

  /** Sets how a handler that has begun learns of the cancellation. */
  void alsoWhenCancelled(Runnable then) {
    tell = then;
  }

  void cancel() {
    isCancelled = true;
    withdraw.run();
    tell.run();
  }

  boolean isCancelled() {
    return isCancelled;
  }

  /** Makes the message the response, if the result is a failure of this kind. */
  void refuseWith(Failure.Kind kind, CallMessage message) {
    refusal = new Refusal(kind, message);
  }

  /** Sends the response. Called once, in a step of the node. */
  void give(Result<ServiceResponse> result) {
    release();
    if (refusal != null && result.hasFailed(refusal.kind())) {
      responder.reply(refusal.message());
    } else {
      responder.complete(result);
    }
  }
}
