package io.kringle.replication.raft;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.TombstoneWatermark;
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
  private TombstoneWatermark watermark;
  private boolean hasWatermarkMoved;

  public AppliedState(
      ArcStorage storage,
      Codec codec,
      TombstoneWatermark watermark,
      List<Function<AppliedState, StateMachine>> factories) {
    this.rows = new WriteBuffer(storage, codec);
    this.watermark = watermark;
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

  public TombstoneWatermark watermark() {
    return watermark;
  }

  /** Sets the watermark, which is stored with the replica's metadata. */
  public void moveWatermark(TombstoneWatermark to) {
    watermark = to;
    hasWatermarkMoved = true;
  }

  /** Returns whether the watermark has moved since the last call. */
  boolean pollWatermarkMoved() {
    boolean hasMoved = hasWatermarkMoved;
    hasWatermarkMoved = false;
    return hasMoved;
  }

  /** Starts over with the watermark of a snapshot. */
  void reset(TombstoneWatermark ofSnapshot) {
    watermark = ofSnapshot;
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
