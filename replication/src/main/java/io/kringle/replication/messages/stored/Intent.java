package io.kringle.replication.messages.stored;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import java.util.List;
import java.util.Optional;

/**
 * The staged write of a transaction, in the record that it will change. No other write changes the
 * record meanwhile, and its value does not expire.
 *
 * <p>Invariants: the intent of the primary is created before the others, and if it is committed, it
 * is removed after them. So a transaction whose primary has no intent will apply no further write.
 *
 * @param primary the key whose intent holds the decision
 * @param others at the primary, the other keys that the transaction writes; otherwise empty
 * @param time the arc's time at the prepare
 * @param version the version that the write will create
 * @param write empty or without a value if a restored value has superseded it
 * @param isCommitted only ever true at the primary
 */
public record Intent(
    long transaction,
    String primary,
    List<String> others,
    long time,
    long version,
    Optional<Write> write,
    boolean isCommitted) {

  public Intent {
    others = List.copyOf(others);
  }

  static Intent of(Edit.Prepare prepare, Write write, long time, long version) {
    Optional<Edit> edit =
        prepare.keepsExpiry() ? Optional.of(new Edit.KeepExpiry()) : Optional.empty();
    Optional<Write> staged = Optional.of(write.with(WriteCondition.NONE, edit));
    return new Intent(
        prepare.transaction(), prepare.primary(), prepare.others(), time, version, staged, false);
  }

  /**
   * Whether a step is in order at the record with this key. Only a primary holds a decision, which
   * is final, and it is applied after its commit, unless no other key depends on it.
   */
  boolean permits(Edit.Settle.Step step, String key) {
    boolean isPrimary = primary.equals(key);
    return switch (step) {
      case COMMIT -> isPrimary;
      case ABORT -> !isCommitted;
      case APPLY -> !isPrimary || isCommitted || others.isEmpty();
    };
  }

  Intent committed() {
    return new Intent(transaction, primary, others, time, version, write, true);
  }

  /** Keeps only the postings of the write, since the transaction may still commit. */
  Intent superseded() {
    Optional<Write> rest =
        write
            .filter(staged -> !staged.postings().isEmpty())
            .map(
                staged -> Write.of(staged.key(), new Edit.RaiseFence()).posting(staged.postings()));
    return new Intent(transaction, primary, others, time, version, rest, isCommitted);
  }

  /** Returns the staged value; empty for a delete. */
  public Optional<Bytes> value() {
    return write.flatMap(Write::value);
  }

  /** Returns a copy that stages another value. If the value is lost, the write has no effect. */
  Intent staging(Optional<Bytes> other) {
    Optional<Write> staged =
        value().isEmpty() ? write : write.flatMap(old -> other.map(old::withValue));
    return new Intent(transaction, primary, others, time, version, staged, isCommitted);
  }

  /** Returns the size of the staged value. */
  public int valueBytes() {
    return value().map(Bytes::size).orElse(0);
  }
}
