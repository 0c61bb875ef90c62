package io.kringle.replication.raft;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The data of one replica as of its last applied entry, and the state machines that change it. */
public final class AppliedState {
  public final WriteBuffer rows;

  private final List<StateMachine> machines = new ArrayList<>();
  private ArcMarks marks;
  private boolean haveMarksChanged;

  public AppliedState(
      ArcStorage storage,
      Codec codec,
      ArcMarks marks,
      List<Function<AppliedState, StateMachine>> factories) {
    this.rows = new WriteBuffer(storage, codec);
    this.marks = marks;
    factories.forEach(factory -> machines.add(factory.apply(this)));
  }

  /** Returns the machine of a type, which must be registered. */
  public <M extends StateMachine> M machine(Class<M> type) {
    for (StateMachine machine : machines) {
      if (type.isInstance(machine)) {
        return type.cast(machine);
      }
    }
    throw new IllegalStateException(type.getSimpleName() + " is not registered");
  }

  public ArcMarks marks() {
    return marks;
  }

  /** Sets the marks, which are stored with the replica's metadata. */
  public void setMarks(ArcMarks to) {
    marks = to;
    haveMarksChanged = true;
  }

  /** Returns whether the marks have changed since the last call. */
  boolean pollMarksChanged() {
    boolean haveChanged = haveMarksChanged;
    haveMarksChanged = false;
    return haveChanged;
  }

  /** Starts over with the marks of a snapshot. */
  void reset(ArcMarks ofSnapshot) {
    marks = ofSnapshot;
    rows.clear();
  }

  /** Applies an entry, which the next {@link #drain} stores; returns false if a row is corrupt. */
  public boolean apply(long index, Entry entry, Arc arc, Effects effects) {
    for (StateMachine machine : machines) {
      if (!machine.apply(index, entry, arc, effects)) {
        return false;
      }
    }
    return true;
  }

  /** Predicts what the next entry of the log will read. */
  Reads reads(Entry entry) {
    for (StateMachine machine : machines) {
      Optional<Reads> reads = machine.reads(entry);
      if (reads.isPresent()) {
        return reads.get();
      }
    }
    return reader -> {};
  }

  /** Adds the changes since the last call to a batch. */
  public void drain(ArcStorage.Batch batch, Arc arc, Effects effects) {
    List<WriteBuffer.Row> put = rows.drain(batch);
    machines.forEach(machine -> machine.stored(put, arc, effects));
  }
}
