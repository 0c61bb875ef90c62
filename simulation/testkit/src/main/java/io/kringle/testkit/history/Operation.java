package io.kringle.testkit.history;

import java.util.Optional;

/**
 * One client request and its outcome, recorded for the linearizability checker. All times come from
 * the same clock.
 *
 * @param client the number of the client, which makes one request at a time
 * @param key the register
 * @param call the request
 * @param outcome the response
 * @param invoked the time of the request
 * @param returned the time of the response, not before {@code invoked}; ignored if the outcome is
 *     {@link Unknown}
 */
public record Operation(
    int client, String key, Invocation call, Outcome outcome, long invoked, long returned) {

  /** Checks that the response fits the request, and does not precede it. */
  public Operation {
    if (returned < invoked) {
      throw new IllegalArgumentException(
          "the operation returned at " + returned + ", before it was invoked at " + invoked);
    }
    if (!fits(call, outcome)) {
      throw new IllegalArgumentException(outcome + " is not a valid response to " + call);
    }
  }

  private static boolean fits(Invocation call, Outcome outcome) {
    if (outcome instanceof Unknown || outcome instanceof Failed) {
      return outcome instanceof Unknown || !(call instanceof Expire);
    }
    if (call instanceof Get) {
      return outcome instanceof Read || outcome instanceof Found || outcome instanceof Nothing;
    }
    if (call instanceof Increment) {
      return outcome instanceof Incremented || outcome instanceof Conflict;
    }
    if (call instanceof Write || call instanceof SetExpiry) {
      return outcome instanceof Written || outcome instanceof Conflict;
    }
    return call instanceof GetStale && outcome instanceof Read;
  }

  /** The kinds of requests. */
  public sealed interface Invocation {}

  /** Reads the version and value. */
  public record Get() implements Invocation {}

  /** Reads a possibly outdated version and value; see {@link ObservedValues}. */
  public record GetStale() implements Invocation {}

  /**
   * The expiry of a value, which the store may delete from {@link Operation#invoked} on. No client
   * requests it, and its outcome is always {@link Unknown}.
   *
   * @param value the value of the {@link Write}, or the label of the {@link SetExpiry} or {@link
   *     Increment}, that set the expiry; no other operation on this key has it
   */
  public record Expire(String value) implements Invocation {}

  /** Writes a value if a condition holds. An empty value deletes the key. */
  public record Write(Optional<String> value, Condition condition) implements Invocation {}

  /**
   * Adds to a decimal value, or to 0 if there is none, and keeps the expiry. The outcome is a
   * {@link Conflict} if the value or the sum is not a 64-bit integer.
   *
   * @param label identifies in an {@link Expire} the expiry that it sets if there is no value
   */
  public record Increment(long delta, Optional<String> label) implements Invocation {
    /** Creates an increment that sets no expiry. */
    public Increment(long delta) {
      this(delta, Optional.empty());
    }
  }

  /**
   * Replaces or removes the expiry of the current value. The outcome is a {@link Conflict} if there
   * is no value.
   *
   * @param label identifies the new expiry in an {@link Expire}
   */
  public record SetExpiry(String label) implements Invocation {}

  /** The condition of a write. */
  public sealed interface Condition {}

  /** Always holds. */
  public record Always() implements Condition {}

  /** Holds if the key has no value. */
  public record IfAbsent() implements Condition {}

  /** Holds if the register has this version. A key that was never written has version 0. */
  public record IfVersion(long version) implements Condition {}

  /** The response to a request. */
  public sealed interface Outcome {}

  /** The current version and value. The version is 0 if the key was never written. */
  public record Read(long version, Optional<String> value) implements Outcome {}

  /** The key has this value, and its version was not reported. */
  public record Found(String value) implements Outcome {}

  /** The key has no value, and its version was not reported. */
  public record Nothing() implements Outcome {}

  /** The write took effect, and created this version. */
  public record Written(long version) implements Outcome {}

  /**
   * The increment took effect, and created this version with this value. The version is 0 if the
   * client has not seen it.
   */
  public record Incremented(long version, long value) implements Outcome {}

  /** The condition did not hold, and nothing was written. */
  public record Conflict() implements Outcome {}

  /** The request had no effect, and never will. */
  public record Failed() implements Outcome {}

  /** The request may take effect at any time after it was sent, or never. */
  public record Unknown() implements Outcome {}
}
