package io.kringle.pubsub.protocol.anycast;

import io.kringle.ManycastReplies;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the responses to a message for one or a few subscribers, and derives its result. */
public final class AnycastOutcome {
  private static final String WHY_REFUSED =
      "; a subscriber refuses if it is busy, or if its handler declines or fails";

  private final String topic;
  private final int wanted;
  private final List<Bytes> replies = new ArrayList<>();
  private int refused;
  private int unknown;
  private int unreached;
  private boolean late;
  private boolean ranOut;

  /** The failure of an offer whose outcome is unknown. */
  private @Nullable Failure doubt;

  /** The failure of the latest probe of the root. */
  private @Nullable Failure rootMissing;

  /** The failure of an offer that was not sent. */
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

  /** {@code OVERLOADED} means that this node had too many requests in flight, and sent nothing. */
  void offerFailed(Failure reason) {
    if (reason.kind() == Failure.Kind.OVERLOADED) {
      unsent = reason;
    } else {
      unknown++;
      doubt = reason;
    }
  }

  /** Counts a node that did not respond. If it is dead, its children will soon rejoin. */
  void unreached() {
    unreached++;
  }

  /** Resets the state for another walk. */
  void again() {
    unreached = 0;
  }

  /** A timeout is less informative than any other failure, and does not replace one. */
  void rootFailed(Failure reason) {
    if (rootMissing == null || reason.kind() != Failure.Kind.TIMEOUT) {
      rootMissing = reason;
    }
  }

  /** Returns whether this client may not send to the topic. */
  boolean isDenied() {
    return rootMissing != null && rootMissing.kind() == Failure.Kind.PERMISSION_DENIED;
  }

  void rootFound() {
    rootMissing = null;
  }

  /** Returns the reason why some subscribers received no offer. */
  private @Nullable Failure obstacle() {
    return rootMissing == null ? unsent : rootMissing;
  }

  /**
   * Ends the search.
   *
   * @param isLate whether the deadline has passed
   * @param isOpen whether more subscribers could still have accepted
   */
  void ended(boolean isLate, boolean isOpen) {
    late = isLate;
    ranOut = isOpen && !isLate;
  }

  public Result<Bytes> anycastResult() {
    if (!replies.isEmpty()) {
      return Result.ok(replies.get(0));
    }
    if (doubt != null) {
      return Result.failed(
          Failure.Kind.OUTCOME_UNKNOWN,
          "a subscriber of " + topic + " may have accepted the message: " + doubt.message());
    }
    return Result.failed(noAcceptor());
  }

  private Failure noAcceptor() {
    Failure reason = obstacle();
    if (reason != null) {
      return new Failure(reason.kind(), reason.message() + asked(", "));
    } else if (late) {
      return Failure.of(
          Failure.Kind.TIMEOUT,
          "no subscriber accepted the message in time: " + refused + " refused");
    } else if (refused == 0 && unreached > 0) {
      return Failure.of(
          Failure.Kind.UNAVAILABLE,
          "no subscriber could be reached: "
              + unreached
              + " nodes that relay the topic did not respond");
    }
    return Failure.of(
        Failure.Kind.NO_ACCEPTOR,
        "no acceptor: " + (refused == 0 ? "0 subscribers" : asked("") + WHY_REFUSED));
  }

  private String asked(String before) {
    String others = unreached == 0 ? "" : ", " + unreached + " nodes did not respond";
    return refused == 0 && unreached == 0 ? "" : before + refused + " refused" + others;
  }

  /** Fails only if it is certain that no subscriber received an offer. */
  public Result<ManycastReplies> manycastResult() {
    Failure reason = obstacle();
    if (reason != null && replies.isEmpty() && unknown == 0 && refused == 0) {
      return Result.failed(reason);
    }
    boolean exhausted = ranOut && unreached == 0 && reason == null;
    List<byte[]> arrays = replies.stream().map(Bytes::array).toList();
    return Result.ok(new ManycastReplies(wanted, arrays, refused, unknown, exhausted));
  }
}
