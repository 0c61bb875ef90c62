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
    int client, String key, Call call, Outcome outcome, long invoked, long returned) {

  /** Checks that the response fits the request, and does not precede it. */
  public Operation {
    if (returned < invoked) {
      throw new IllegalArgumentException(
          "the operation returned at " + returned + ", before it was invoked at " + invoked);
    }
    boolean fits =
        switch (outcome.kind()) {
          case READ -> call instanceof Get || call instanceof GetStale;
          case NOTHING -> call instanceof Get;
          case WRITTEN -> call instanceof Write || call instanceof SetExpiry;
          case INCREMENTED -> call instanceof Increment;
          case CONFLICT ->
              call instanceof Write || call instanceof SetExpiry || call instanceof Increment;
          case FAILED -> !(call instanceof Expire);
          case UNKNOWN -> true;
        };
    if (!fits) {
      throw new IllegalArgumentException(outcome + " is not a valid response to " + call);
    }
  }

  /** The kinds of requests. */
  public sealed interface Call {}

  /** Reads the version and value. */
  public record Get() implements Call {}

  /** Reads a possibly outdated version and value; see {@link ObservedValues}. */
  public record GetStale() implements Call {}

  /**
   * The expiry of a value, which the store may delete from {@link Operation#invoked} on. No client
   * requests it, and its outcome is always {@link Unknown}.
   *
   * @param value the value of the {@link Write}, or the label of the {@link SetExpiry}, that set
   *     the expiry; no other operation on this key has it
   */
  public record Expire(String value) implements Call {}

  /** Writes a value if a condition holds. An empty value deletes the key. */
  public record Write(Optional<String> value, Condition condition) implements Call {}

  /**
   * Adds to a decimal value, or to 0 if there is none, and keeps the expiry. The outcome is a
   * {@link Conflict} if the value or the sum is not a 64-bit integer.
   */
  public record Increment(long delta) implements Call {}

  /**
   * Replaces or removes the expiry of the current value. The outcome is a {@link Conflict} if there
   * is no value.
   *
   * @param label identifies the new expiry in an {@link Expire}
   */
  public record SetExpiry(String label) implements Call {}

  /** The condition of a write. */
  public sealed interface Condition {}

  /** Always holds. */
  public record Always() implements Condition {}

  /** Holds if the key has no value. */
  public record IfAbsent() implements Condition {}

  /** Holds if the register has this version. A key that was never written has version 0. */
  public record IfVersion(long version) implements Condition {}

  /** The response to a request. */
  public sealed interface Outcome {
    Kind kind();
  }

  /** The kinds of outcomes. */
  public enum Kind {
    /** See {@link Read}. */
    READ,
    /** See {@link Nothing}. */
    NOTHING,
    /** See {@link Written}. */
    WRITTEN,
    /** See {@link Incremented}. */
    INCREMENTED,
    /** See {@link Conflict}. */
    CONFLICT,
    /** See {@link Failed}. */
    FAILED,
    /** See {@link Unknown}. */
    UNKNOWN
  }

  /** The current version and value. The version is 0 if the key was never written. */
  public record Read(long version, Optional<String> value) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.READ;
    }
  }

  /** The key has no value, and its version was not reported. */
  public record Nothing() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.NOTHING;
    }
  }

  /** The write took effect, and created this version. */
  public record Written(long version) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.WRITTEN;
    }
  }

  /** The increment took effect, and created this version with this value. */
  public record Incremented(long version, long value) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.INCREMENTED;
    }
  }

  /** The condition did not hold, and nothing was written. */
  public record Conflict() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.CONFLICT;
    }
  }

  /** The request had no effect, and never will. */
  public record Failed() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.FAILED;
    }
  }

  /** The request may take effect at any time after it was sent, or never. */
  public record Unknown() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.UNKNOWN;
    }
  }
}
