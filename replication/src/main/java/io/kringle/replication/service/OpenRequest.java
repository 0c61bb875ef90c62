package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request to a replicated service that its handler may answer later, such as a long poll. Only
 * the first answer counts. After {@link #MAX_WAIT}, and when the state ends, the request is
 * answered with "not yet", and its client sends it again.
 *
 * @param <R> the type of the response
 */
public final class OpenRequest<R extends Message> {
  /** The maximum time for which a request stays open. */
  public static final Duration MAX_WAIT = ItemCollections.LONG_POLL_TIMEOUT.minusMillis(500);

  static final Failure NOT_YET =
      Failure.of(Failure.Kind.TIMEOUT, "the awaited event did not happen within the timeout");

  private final OpenRequests all;
  private final Consumer<Message> answer;
  private final String token;
  private Optional<Object> key = Optional.empty();
  private Optional<Timer> timer = Optional.empty();
  private Runnable onWake = () -> {};

  OpenRequest(OpenRequests all, Consumer<Message> answer) {
    this.all = all;
    this.answer = answer;
    token = all.tokens.caller();
  }

  /** Responds once all changes so far are committed. */
  public void respond(R response) {
    complete(Result.ok(response));
  }

  /** Responds or rejects once all changes so far are committed. */
  public void complete(Result<? extends R> result) {
    if (close()) {
      all.items.whenCommitted(() -> answer.accept(Rejections.toMessage(result, all.items)));
    }
  }

  /** Responds at once. The response must not depend on an uncommitted change. */
  public void respondNow(R response) {
    if (close()) {
      answer.accept(response);
    }
  }

  /** Whether the request has no answer yet. */
  public boolean isOpen() {
    return all.open.contains(this);
  }

  /**
   * Runs an action at each {@link ServiceContext#wake} of a key, until the request is answered.
   * Replaces an earlier key and action.
   */
  public void hold(Object key, Runnable onWake) {
    if (isOpen()) {
      this.key.ifPresent(earlier -> all.release(earlier, this));
      this.key = Optional.of(key);
      this.onWake = onWake;
      all.hold(key, this);
    }
  }

  /**
   * Replaces the default timeout, so that the handler can give a response of its own.
   *
   * @param timeout at most {@link #MAX_WAIT}
   * @param onTimeout runs if the request is still open, and may answer it
   */
  public void expireAfter(Duration timeout, Runnable onTimeout) {
    if (isOpen()) {
      timer.ifPresent(Timer::cancel);
      Runnable expiry =
          () -> {
            onTimeout.run();
            dismiss();
          };
      timer = Optional.of(all.timers.after(timeout, expiry));
    }
  }

  void ensureTimeout() {
    if (timer.isEmpty()) {
      expireAfter(MAX_WAIT, () -> {});
    }
  }

  void wake() {
    if (isOpen()) {
      all.tokens.runAs(token, onWake);
    }
  }

  void dismiss() {
    if (close()) {
      answer.accept(Rejections.of(NOT_YET));
    }
  }

  private boolean close() {
    timer.ifPresent(Timer::cancel);
    key.ifPresent(held -> all.release(held, this));
    return all.open.remove(this);
  }
}
