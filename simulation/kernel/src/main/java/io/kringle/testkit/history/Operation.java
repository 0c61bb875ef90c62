package io.kringle.testkit.history;

import java.util.Optional;

/**
 * One request of one client for one key, and its outcome. All times are of one clock; which one
 * does not matter.
 *
 * @param client the number of the client, which makes one request at a time
 * @param key which register
 * @param call the request
 * @param outcome the answer
 * @param invoked when the client sent the request
 * @param returned when the client had the answer, not before {@code invoked}; ignored if the
 *     outcome is {@link Unknown}
 */
public record Operation(
    int client, String key, Call call, Outcome outcome, long invoked, long returned) {

  /** Checks that the answer fits the request, and did not come before it. */
  public Operation {
    if (returned < invoked) {
      throw new IllegalArgumentException("returned at " + returned + ", before " + invoked);
    }
    boolean fits =
        switch (outcome.kind()) {
          case READ -> call instanceof Get || call instanceof GetStale;
          case NOTHING -> call instanceof Get;
          case WRITTEN, CONFLICT -> call instanceof Write;
          case FAILED -> !(call instanceof Expire);
          case UNKNOWN -> true;
        };
    if (!fits) {
      throw new IllegalArgumentException(outcome + " is no answer to " + call);
    }
  }

  /** The kinds of requests. */
  public sealed interface Call {}

  /** Reads the version and value. */
  public record Get() implements Call {}

  /** Reads the version and value of some moment; see {@link ObservedValues}. */
  public record GetStale() implements Call {}

  /**
   * No client's request: the time to live of a value is over from {@link Operation#invoked} on, so
   * that the store may delete it. The outcome is always {@link Unknown}.
   *
   * @param value a value that no other write of this key has
   */
  public record Expire(String value) implements Call {}

  /**
   * Writes a value under a condition.
   *
   * @param value to be written; empty deletes
   * @param condition when
   */
  public record Write(Optional<String> value, Condition condition) implements Call {}

  /** When a write is to take effect. */
  public sealed interface Condition {}

  /** In any case. */
  public record Always() implements Condition {}

  /** Where there is no value. */
  public record IfAbsent() implements Condition {}

  /**
   * Where the register has this version.
   *
   * @param version 0 for one that was never written
   */
  public record IfVersion(long version) implements Condition {}

  /** The answer to a request. */
  public sealed interface Outcome {
    /** Which of them it is. */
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
    /** See {@link Conflict}. */
    CONFLICT,
    /** See {@link Failed}. */
    FAILED,
    /** See {@link Unknown}. */
    UNKNOWN
  }

  /**
   * What is there.
   *
   * @param version 0 if it was never written
   * @param value empty if there is none
   */
  public record Read(long version, Optional<String> value) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.READ;
    }
  }

  /** There is no value; nothing was said of the version. */
  public record Nothing() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.NOTHING;
    }
  }

  /**
   * It took effect.
   *
   * @param version the new one
   */
  public record Written(long version) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.WRITTEN;
    }
  }

  /** The condition did not hold, and nothing was written. */
  public record Conflict() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.CONFLICT;
    }
  }

  /** It had no effect and never will. */
  public record Failed() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.FAILED;
    }
  }

  /** It may have taken effect, or may still, at any time after it was asked, or never. */
  public record Unknown() implements Outcome {
    @Override
    public Kind kind() {
      return Kind.UNKNOWN;
    }
  }
}
