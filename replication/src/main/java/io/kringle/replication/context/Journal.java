package io.kringle.replication.context;

import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the pending changes of all local replicas in one batch per event-loop turn, so that one
 * fsync covers them. The replicas send while the disk works (Ongaro 2014, section 10.2.1).
 */
public final class Journal {
  private final World world;
  private final ArcStorage storage;
  private final Runnable endTurn = this::endTurn;

  /** The writers of this turn, which are few. The two lists swap roles in each turn. */
  private List<Writer> touched = new ArrayList<>();

  private List<Writer> spare = new ArrayList<>();

  private Runnable afterWrite = () -> {};

  /** A replica that contributes to the batch. */
  public interface Writer {
    boolean isAlive();

    /** Completes the changes of this turn. */
    void appendDraft();

    boolean hasUnsaved();

    /** Whether its changes must not become durable before the rows that are applied. */
    boolean awaitsRows();

    /** Adds the pending changes to a batch; returns the callback for its durability. */
    Consumer<Result<Void>> save(ArcStorage.Batch batch);

    /** Called after the batch was submitted. */
    void turnEnded();
  }

  Journal(World world, ArcStorage storage) {
    this.world = world;
    this.storage = storage;
  }

  /** Sets the task that runs after each batch is committed. */
  public void afterWrite(Runnable task) {
    afterWrite = task;
  }

  /** Schedules {@code writer} to write and send at the end of this turn. */
  public void touch(Writer writer) {
    if (touched.isEmpty()) {
      world.after(Duration.ZERO, endTurn);
    }
    if (!touched.contains(writer)) {
      touched.add(writer);
    }
  }

  private void endTurn() {
    List<Writer> writers = touched;
    writers.forEach(Writer::appendDraft);
    touched = spare;
    write(writers);
    for (int i = 0; i < writers.size(); i++) {
      if (writers.get(i).isAlive()) {
        writers.get(i).turnEnded();
      }
    }
    writers.clear();
    spare = writers;
  }

  private void write(List<Writer> writers) {
    ArcStorage.Batch batch = null;
    Consumer<Result<Void>> saved = null;
    boolean awaitsRows = false;
    for (int i = 0; i < writers.size(); i++) {
      Writer writer = writers.get(i);
      if (writer.isAlive() && writer.hasUnsaved()) {
        awaitsRows |= writer.awaitsRows();
        batch = batch == null ? storage.batch() : batch;
        saved = saved == null ? writer.save(batch) : saved.andThen(writer.save(batch));
      }
    }
    if (batch != null && saved != null) {
      if (awaitsRows) {
        storage.commit(batch, saved);
      } else {
        storage.commitAhead(batch, saved);
      }
      afterWrite.run();
    }
  }
}
