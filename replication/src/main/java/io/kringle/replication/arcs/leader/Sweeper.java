package io.kringle.replication.arcs.leader;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Scans all stored rows of a key range in chunks, for the Raft leader's background work, after its
 * election and then periodically. So they find their cleanup work and their deadlines.
 *
 * <p>Invariant: a duty gets only current rows. A chunk is read in the background, so the rows that
 * change meanwhile are left out; the duties hear of those when they are applied.
 */
public final class Sweeper {

  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(10);
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  /**
   * The grace period of obsolete data, and the pause between rounds, while space is low. A delete
   * may leave a marker that is as large as the row was, so deleting alone frees nothing.
   */
  private static final Duration LOW_SPACE_DELAY = Duration.ofSeconds(5);

  /** Space counts as low for this much longer, so collection passes the threshold. */
  private static final Duration LOW_SPACE_LINGER = Duration.ofMinutes(1);

  /** A chunk is read again if more rows than this change before it is swept. */
  private static final int MAX_CHANGED = 65_536;

  private final Replica replica;
  private final ReplicationContext node;
  private final Leadership leadership;
  private final List<LeaderDuty> duties;
  private Optional<ArcStorage.RecordKey> cursor = Optional.empty();
  private boolean isInFirstPass = true;

  /** Whether no deadline and no lack of space waits for this round. */
  private boolean isRoutine;

  private Timer timer = Timer.NONE;
  private final Prefetch prefetch;

  /** The keys that have changed since the pending chunk was requested; null without one. */
  private @Nullable Set<String> changed;

  /** When the last round ended; empty during a round. */
  private OptionalLong idleSince = OptionalLong.empty();

  Sweeper(Replica replica, Leadership leadership, List<LeaderDuty> duties) {
    this.replica = replica;
    this.node = replica.node;
    this.leadership = leadership;
    this.duties = duties;
    this.prefetch = new Prefetch(node.storage);
  }

  void begin() {
    timer = node.world.after(BETWEEN_CHUNKS, this::step);
  }

  /** Starts over, as after an election, because the data was replaced. */
  void restart() {
    end();
    cursor = Optional.empty();
    isInFirstPass = true;
    isRoutine = false;
    idleSince = OptionalLong.empty();
    begin();
  }

  void end() {
    timer.cancel();
    prefetch.cancel();
    changed = null;
  }

  /** Notes that an entry has stored or removed a row. */
  void changed(String key) {
    if (changed != null && changed.size() < MAX_CHANGED) {
      changed.add(key);
    }
  }

  /** Whether records are left that this leader has not seen, and that may have deadlines. */
  boolean isInFirstPass() {
    return isInFirstPass;
  }

  /** Starts the next round early if space is low, or a duty asks for it. Called twice a second. */
  void expedite() {
    if (!leadership.members.allHaveSpace()) {
      node.noteLowSpace();
    }
    if (idleSince.isPresent()
        && node.world.now() - idleSince.getAsLong() >= LOW_SPACE_DELAY.toNanos()
        && isNeeded()) {
      timer.cancel();
      step();
    }
  }

  private boolean isNeeded() {
    return isSpaceLow(node) || duties.stream().anyMatch(LeaderDuty::needsSweep);
  }

  private static boolean isSpaceLow(ReplicationContext node) {
    return node.wasSpaceLowWithin(LOW_SPACE_LINGER);
  }

  private void step() {
    // A duty forgets what it has dropped when a round begins, so the need must outlast that.
    isRoutine = (isRoutine || idleSince.isPresent()) && !isNeeded();
    if (idleSince.isPresent()) {
      duties.forEach(LeaderDuty::sweepBegins);
    }
    idleSince = OptionalLong.empty();
    if (!maySweep()) {
      // Retry soon: expiry and other pending work of the duties depend on the sweep.
      timer = node.world.after(MIN_PAUSE, this::step);
      return;
    }
    Arc arc = replica.range();
    Optional<ArcStorage.RecordKey> after = cursor;
    Set<String> outdated = new HashSet<>();
    changed = outdated;
    timer =
        node.background.submit(
            isRoutine ? Priority.ROUTINE : Priority.NORMAL,
            (reader, codec) -> SweptChunk.read(reader, codec, arc, after),
            chunk -> sweep(arc, chunk, outdated));
  }

  private boolean maySweep() {
    return leadership.mayPropose() && !replica.marks().isClosed();
  }

  private void sweep(Arc arc, SweptChunk chunk, Set<String> outdated) {
    if (!maySweep() || !arc.equals(replica.range()) || outdated.size() == MAX_CHANGED) {
      changed = null;
      step();
      return;
    }
    List<DecodedRow> rows =
        chunk.rows().stream().filter(row -> !outdated.contains(row.key())).toList();
    Reads related = reader -> duties.forEach(duty -> duty.dryRunSweep(reader, rows));
    if (!prefetch.isReady(related, () -> sweep(arc, chunk, outdated))) {
      return;
    }
    changed = null;
    duties.forEach(duty -> duty.sweep(rows));
    chunk.damaged().ifPresent(replica::damaged);
    cursor = chunk.next();
    isInFirstPass &= cursor.isPresent();
    if (replica.isLeader()) {
      idleSince = cursor.isEmpty() ? OptionalLong.of(node.world.now()) : OptionalLong.empty();
      timer = node.world.after(cursor.isEmpty() ? pause() : BETWEEN_CHUNKS, this::step);
    }
  }

  private Duration pause() {
    long wanted = node.config.sweepInterval().toNanos();
    return Duration.ofNanos(Math.max(MIN_PAUSE.toNanos(), Math.min(wanted, MAX_PAUSE.toNanos())));
  }

  /** Returns for how long data that is no longer needed may stay, given the usual time. */
  public static Duration gracePeriod(ReplicationContext node, Duration usual) {
    return isSpaceLow(node) && LOW_SPACE_DELAY.compareTo(usual) < 0 ? LOW_SPACE_DELAY : usual;
  }
}
