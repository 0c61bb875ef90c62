package io.kringle.testkit.history;

import io.kringle.testkit.history.Linearizability.Counting;
import io.kringle.testkit.history.Operation.Always;
import io.kringle.testkit.history.Operation.Condition;
import io.kringle.testkit.history.Operation.Conflict;
import io.kringle.testkit.history.Operation.Expire;
import io.kringle.testkit.history.Operation.IfVersion;
import io.kringle.testkit.history.Operation.Increment;
import io.kringle.testkit.history.Operation.Incremented;
import io.kringle.testkit.history.Operation.Invocation;
import io.kringle.testkit.history.Operation.Nothing;
import io.kringle.testkit.history.Operation.Outcome;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.SetExpiry;
import io.kringle.testkit.history.Operation.Unknown;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.testkit.history.Operation.Written;
import java.util.Optional;

/**
 * Models the value and version of one key for the linearizability checker.
 *
 * @param version the version; a strict lower bound if no client saw it; once forgotten, a strict
 *     lower bound of the next version
 * @param isExact whether the version is known
 * @param isForgotten whether the register was deleted and reads as never written
 * @param expiry the value or label of the operation that last set or removed the expiry
 */
record Register(
    Counting counting,
    long version,
    boolean isExact,
    boolean isForgotten,
    Optional<String> value,
    Optional<String> expiry) {

  /** Returns a register that was never written. */
  static Register ofNothing(Counting counting) {
    return new Register(counting, 0, true, false, Optional.empty(), Optional.empty());
  }

  /** Returns the register after an operation, or empty if the outcome is impossible here. */
  Optional<Register> after(Invocation call, Outcome outcome) {
    if (outcome instanceof Read read) {
      return value.equals(read.value()) ? at(read.version()) : Optional.empty();
    }
    if (outcome instanceof Operation.Found found) {
      return value.equals(Optional.of(found.value())) ? Optional.of(this) : Optional.empty();
    }
    if (outcome instanceof Nothing) {
      return value.isEmpty() ? Optional.of(this) : Optional.empty();
    }
    if (call instanceof Expire expire) {
      return expiry.equals(Optional.of(expire.value()))
          ? Optional.of(next(Optional.empty(), Optional.empty()))
          : Optional.empty();
    }
    if (call instanceof Increment increment) {
      return after(increment, outcome);
    }
    if (call instanceof SetExpiry set) {
      return value.isPresent()
          ? changed(outcome, value, Optional.of(set.label()))
          : refused(outcome);
    }
    return call instanceof Write write ? after(write, outcome) : Optional.of(this);
  }

  private Optional<Register> after(Write write, Outcome outcome) {
    if (outcome instanceof Conflict) {
      return unlike(write.condition());
    }
    return where(write.condition())
        .flatMap(met -> met.changed(outcome, write.value(), write.value()));
  }

  private Optional<Register> after(Increment increment, Outcome outcome) {
    long sum;
    try {
      sum = Math.addExact(value.map(Long::parseLong).orElse(0L), increment.delta());
    } catch (NumberFormatException | ArithmeticException noSum) {
      return refused(outcome);
    }
    Optional<String> written = Optional.of(Long.toString(sum));
    Optional<String> newExpiry = value.isPresent() ? expiry : increment.label();
    if (outcome instanceof Incremented seen) {
      Outcome effect = seen.version() > 0 ? new Written(seen.version()) : new Unknown();
      return seen.value() == sum ? changed(effect, written, newExpiry) : Optional.empty();
    }
    return changed(outcome, written, newExpiry);
  }

  private Optional<Register> refused(Outcome outcome) {
    return outcome instanceof Conflict ? Optional.of(this) : Optional.empty();
  }

  /** Returns the register after a change, or empty if the outcome rules the change out. */
  private Optional<Register> changed(
      Outcome outcome, Optional<String> newValue, Optional<String> newExpiry) {
    if (outcome instanceof Written written && mayGive(written.version())) {
      return Optional.of(with(written.version(), newValue, newExpiry));
    }
    return outcome instanceof Unknown ? Optional.of(next(newValue, newExpiry)) : Optional.empty();
  }

  private Register with(long known, Optional<String> newValue, Optional<String> newExpiry) {
    return new Register(counting, known, true, false, newValue, newExpiry);
  }

  long leastVersion() {
    return isExact ? version : version + 1;
  }

  private boolean isStepByStep() {
    return counting == Counting.STEP_BY_STEP;
  }

  /**
   * Returns whether the next version is exactly one higher, which requires that the register cannot
   * be forgotten.
   */
  private boolean stepsOn() {
    return isStepByStep() && isExact && value.isPresent();
  }

  private boolean mayGive(long next) {
    return stepsOn() ? next == version + 1 : next > leastNext() - 1;
  }

  private long leastNext() {
    return isStepByStep() && !isExact ? version + 2 : version + 1;
  }

  /** Returns the register after a change whose version no client saw. */
  private Register next(Optional<String> newValue, Optional<String> newExpiry) {
    return new Register(
        counting, stepsOn() ? version + 1 : leastNext() - 1, stepsOn(), false, newValue, newExpiry);
  }

  /** Returns the register with an exact version, if that version is possible. */
  private Optional<Register> at(long wanted) {
    if (isForgotten) {
      return wanted == 0 ? Optional.of(this) : Optional.empty();
    }
    if (wanted == 0 && mayForget()) {
      return Optional.of(forgotten());
    }
    boolean mayBe = isExact ? wanted == version : wanted > version;
    return mayBe ? Optional.of(with(wanted, value, expiry)) : Optional.empty();
  }

  private boolean mayForget() {
    return isStepByStep() && value.isEmpty() && !isForgotten && (version > 0 || !isExact);
  }

  private Register forgotten() {
    return new Register(counting, version, isExact, true, value, expiry);
  }

  /** Returns the register if the condition can hold. */
  private Optional<Register> where(Condition condition) {
    if (condition instanceof IfVersion wanted) {
      return at(wanted.version());
    }
    return condition instanceof Always || value.isEmpty() ? Optional.of(this) : Optional.empty();
  }

  /** Returns the register if the condition can fail. */
  private Optional<Register> unlike(Condition condition) {
    if (!(condition instanceof IfVersion wanted)) {
      return where(condition).isPresent() ? Optional.empty() : Optional.of(this);
    }
    boolean isMet = (isForgotten ? 0 : version) == wanted.version() && (isExact || isForgotten);
    if (!isMet) {
      return Optional.of(this);
    }
    return mayForget() ? Optional.of(forgotten()) : Optional.empty();
  }
}
