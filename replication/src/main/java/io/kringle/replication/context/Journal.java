package io.kringle.replication.context;

import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes the pending changes of all local replicas in one batch per event-loop turn, so that one
 * fsync covers them. The replicas send while the disk works (Ongaro 2014, section 10.2.1).
 */
public final class Journal {
  private final World world;
  private final ArcStorage storage;
  private final Set<Writer> touched = new LinkedHashSet<>();
  private boolean scheduled;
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
    touched.add(writer);
    if (!scheduled) {
      scheduled = true;
      world.after(Duration.ZERO, this::endTurn);
    }
  }

  private void endTurn() {
    List<Writer> writers = new ArrayList<>(touched);
    writers.forEach(Writer::appendDraft);
    scheduled = false;
    touched.clear();
    write(unsaved(writers));
    for (Writer writer : writers) {
      if (writer.isAlive()) {
        writer.turnEnded();
      }
    }
  }

  private static List<Writer> unsaved(List<Writer> writers) {
    List<Writer> unsaved = new ArrayList<>(writers.size());
    for (Writer writer : writers) {
      if (writer.isAlive() && writer.hasUnsaved()) {
        unsaved.add(writer);
      }
    }
    return unsaved;
  }

  private void write(List<Writer> writers) {
    if (writers.isEmpty()) {
      return;
    }
    ArcStorage.Batch batch = storage.batch();
    List<Consumer<Result<Void>>> saved = new ArrayList<>(writers.size());
    boolean awaitsRows = false;
    for (Writer writer : writers) {
      awaitsRows |= writer.awaitsRows();
      saved.add(writer.save(batch));
    }
    Consumer<Result<Void>> durable = result -> saved.forEach(each -> each.accept(result));
    if (awaitsRows) {
      storage.commit(batch, durable);
    } else {
      storage.commitAhead(batch, durable);
    }
    afterWrite.run();
  }
}
