package io.kringle.pubsub.internal.anycast;

import io.kringle.pubsub.ManycastResult;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What comes of an anycast or a manycast, as it comes. */
public final class AnycastOutcome {
  private final String topic;
  private final int wanted;
  private final List<Bytes> replies = new ArrayList<>();
  private int refused;
  private int unknown;
  private int unreached;
  private boolean late;
  private boolean ranOut;

  /** Why one that was offered it may or may not have taken it. */
  private @Nullable Failure doubt;

  /** Why the root could not be looked at, when that was tried last. */
  private @Nullable Failure rootMissing;

  /** Why one could not be asked. */
  private @Nullable Failure unsent;

  AnycastOutcome(String topic, int wanted) {
    this.topic = topic;
    this.wanted = wanted;
  }

  int accepted() {
    return replies.size();
  }

  int unknown() {
    return unknown;
  }

  void accepted(Bytes reply) {
    replies.add(reply);
  }

  void refused(int count) {
    refused += count;
  }

  void unknown(Failure reason) {
    unknown++;
    doubt = reason;
  }

  /** A node of the tree did not answer. If it is dead, its children will soon join elsewhere. */
  void unreached() {
    unreached++;
  }

  /** The walk begins anew, and looks at every node once more. */
  void again() {
    unreached = 0;
  }

  /** That no answer came in time says less than an answer that came. */
  void rootFailed(Failure reason) {
    if (rootMissing == null || reason.kind() != Failure.Kind.TIMEOUT) {
      rootMissing = reason;
    }
  }

  void rootFound() {
    rootMissing = null;
  }

  void notSent(Failure reason) {
    unsent = reason;
  }

  /** Why some subscribers could not be asked; they were offered nothing. */
  private @Nullable Failure obstacle() {
    return rootMissing == null ? unsent : rootMissing;
  }

  /**
   * No more subscribers are asked.
   *
   * @param isLate because there is no more time
   * @param isOpen although more could still have taken it
   */
  void ended(boolean isLate, boolean isOpen) {
    late = isLate;
    ranOut = isOpen && !isLate;
  }

  /** Of an anycast: the reply, or why there is none. */
  public Result<Bytes> anycastResult() {
    if (!replies.isEmpty()) {
      return Result.ok(replies.get(0));
    }
    Failure reason = doubt;
    if (reason != null) {
      return Result.failed(
          Failure.Kind.OUTCOME_UNKNOWN,
          "a subscriber of " + topic + " may have taken it: " + reason.message());
    }
    return Result.failed(noAcceptor());
  }

  private Failure noAcceptor() {
    Failure reason = obstacle();
    if (reason != null) {
      return new Failure(reason.kind(), reason.message() + asked(", "));
    } else if (late) {
      return Failure.of(Failure.Kind.TIMEOUT, "no acceptor in time, " + refused + " refused");
    } else if (refused == 0 && unreached > 0) {
      return Failure.of(
          Failure.Kind.UNAVAILABLE,
          "no subscriber could be asked: "
              + unreached
              + " nodes of the topic's tree did not answer");
    }
    return Failure.of(
        Failure.Kind.NO_ACCEPTOR, "no acceptor: " + (refused == 0 ? "0 subscribers" : asked("")));
  }

  private String asked(String before) {
    String others = unreached == 0 ? "" : ", " + unreached + " nodes did not answer";
    return refused == 0 && unreached == 0 ? "" : before + refused + " refused" + others;
  }

  /**
   * The result of a manycast: its acceptors; a failure only if certainly no subscriber was offered
   * anything.
   */
  public Result<ManycastResult> manycastResult() {
    Failure reason = obstacle();
    if (reason != null && replies.isEmpty() && unknown == 0 && refused == 0) {
      return Result.failed(reason);
    }
    boolean askedAll = ranOut && unreached == 0 && reason == null;
    return Result.ok(new ManycastResult(wanted, replies, refused, unknown, askedAll));
  }
}
