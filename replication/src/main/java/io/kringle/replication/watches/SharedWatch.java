package io.kringle.replication.watches;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchPosition;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.records.KeyWalk;
import io.kringle.replication.watches.WatchMessage.Change;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Watches a key or prefix without polls of its own: it reads the first state once, and takes all
 * later changes from a {@link Cover}.
 *
 * <p>Invariants: the read begins while the cover is current, and the changes are collected from
 * then on, so none falls between the two. A change that the read has covered, by its log index, is
 * dropped. The listener has one batch at a time.
 */
final class SharedWatch implements Watch {
  private enum Phase {
    WAITING,
    READING,
    FOLLOWING,
    CLOSED
  }

  private final SharedWatches shared;
  private final WatchListener listener;
  private final WatchBacklogs.Backlog backlog;
  private WatchTarget what;
  private Cover cover;
  private Phase phase = Phase.WAITING;

  /** Present until the listener has taken the last batch of the read. */
  private Optional<Read> read = Optional.empty();

  /** The log indexes at which the read has ended, by the first id of their ranges. */
  private NavigableMap<Id, Long> readUpTo = Collections.emptyNavigableMap();

  /** The last position at which the listener had everything. */
  private WatchPosition position = WatchPosition.START;

  private Optional<Consumer<Result<Watch>>> admission = Optional.empty();

  /** The memory taken for the batch at the listener, or for the next one. */
  private long heldBytes;

  private boolean isDelivering;
  private boolean awaitsMemory;
  private boolean hasDelivered;

  SharedWatch(SharedWatches shared, WatchTarget what, WatchListener listener, Cover cover) {
    this.shared = shared;
    this.what = what;
    this.listener = listener;
    this.cover = cover;
    this.backlog = shared.backlogs.new Backlog(this::fellBehind);
  }

  String text() {
    return what.text();
  }

  @Override
  public void whenAdmitted(Consumer<Result<Watch>> done) {
    admission = Optional.of(done);
    admit();
  }

  /** Whoever may read the cover's prefix may read all that begin with it. */
  private void admit() {
    if (cover.isAdmitted()) {
      Optional<Consumer<Result<Watch>>> waiting = admission;
      admission = Optional.empty();
      waiting.ifPresent(done -> done.accept(Result.ok(this)));
    }
  }

  /** Takes a change of a key that begins with its text. */
  void offer(WatchBacklogs.Waiting waiting) {
    Change change = waiting.change;
    boolean isWatched = what.isPrefix() || change.key().equals(what.text());
    if (isWatched && (phase == Phase.READING || (phase == Phase.FOLLOWING && isNew(change)))) {
      backlog.add(waiting);
    }
  }

  private boolean isNew(Change change) {
    return change.index() == 0 || change.index() > indexAt(readUpTo, Id.ofKey(change.key()));
  }

  private static long indexAt(NavigableMap<Id, Long> indexes, Id id) {
    Map.Entry<Id, Long> range = indexes.floorEntry(id);
    return range == null ? 0 : range.getValue();
  }

  /** Takes the next step that the cover and the listener allow. */
  void proceed() {
    admit();
    if (isDelivering || awaitsMemory) {
      return;
    }
    if (phase == Phase.WAITING && cover.isCurrent()) {
      shared.reads.submitIfAbsent(this, this::read);
    } else if (phase == Phase.FOLLOWING && !backlog.isEmpty()) {
      deliverBacklog();
    }
  }

  private void read(Runnable release) {
    phase = Phase.READING;
    read = Optional.of(new Read(release));
  }

  /** One reading of the first state, or of the changes since the position of a resumed watch. */
  private final class Read implements WatchListener {
    private final OpenWatch source = shared.reader.apply(what, this);
    private final Runnable release;
    private boolean owesReset = hasDelivered;

    Read(Runnable release) {
      this.release = release;
    }

    @Override
    public void onEvents(List<WatchEvent> events, Runnable taken) {
      // From here on the listener sets the pace, and a slow one must not keep others from reading.
      release.run();
      List<WatchEvent> batch = new ArrayList<>(events);
      if (owesReset) {
        owesReset = false;
        batch.addFirst(new WatchEvent.Reset(Arc.CIRCLE));
      }
      boolean isLast = events.stream().anyMatch(WatchEvent.Current.class::isInstance);
      if (isLast) {
        follow(source.indexes());
      }
      deliver(batch, isLast ? SharedWatch.this::endRead : taken);
    }

    @Override
    public void onDenied(Failure denial) {
      fail(denial);
    }

    void close() {
      source.close();
      release.run();
    }
  }

  private void follow(NavigableMap<Id, Long> indexes) {
    phase = Phase.FOLLOWING;
    readUpTo = indexes;
    position = WatchRanges.position(indexes);
    backlog.removeAll(backlog.all().stream().filter(change -> !isNew(change)).toList());
  }

  private void deliverBacklog() {
    List<Change> changes = backlog.first(KeyWalk.MAX_REPLY_BYTES);
    long bytes = changes.stream().mapToLong(Change::heapBytes).sum();
    if (!shared.memory.fits(bytes, heldBytes)) {
      awaitMemory(bytes);
      return;
    }
    shared.memory.take(bytes);
    releaseMemory();
    heldBytes = bytes;
    backlog.removeAll(changes);
    List<WatchEvent> batch = new ArrayList<>();
    changes.forEach(change -> batch.add(change.asEvent(change.version())));
    if (what.position().isPresent()) {
      position = backlog.isEmpty() ? reached() : position;
      batch.add(new WatchEvent.Reached(position));
    }
    deliver(batch, this::releaseMemory);
  }

  private void awaitMemory(long bytes) {
    releaseMemory();
    awaitsMemory = true;
    shared.memory.reserve(
        this,
        bytes,
        () -> {
          heldBytes = bytes;
          shared.later(this::onMemory);
        });
  }

  private void onMemory() {
    awaitsMemory = false;
    if (phase != Phase.FOLLOWING) {
      releaseMemory();
    }
    proceed();
  }

  private void releaseMemory() {
    long bytes = heldBytes;
    heldBytes = 0;
    shared.memory.release(bytes);
  }

  /** Returns the later of the read's and the cover's index, for each of its ids. */
  private WatchPosition reached() {
    NavigableMap<Id, Long> covered = cover.indexes();
    NavigableMap<Id, Long> indexes = new TreeMap<>(readUpTo);
    if (what.isPrefix()) {
      indexes.putAll(covered);
    }
    indexes.replaceAll((id, _) -> Math.max(indexAt(readUpTo, id), indexAt(covered, id)));
    return WatchRanges.position(indexes);
  }

  private void deliver(List<WatchEvent> batch, Runnable then) {
    isDelivering = true;
    hasDelivered = true;
    boolean[] isTaken = new boolean[1];
    listener.onEvents(
        batch,
        () -> {
          if (!isTaken[0]) {
            isTaken[0] = true;
            isDelivering = false;
            then.run();
            proceed();
          }
        });
  }

  private void fellBehind() {
    startOver();
    proceed();
  }

  /** Drops what it has collected. After {@link #proceed} it reads again, beginning with a reset. */
  void startOver() {
    if (phase != Phase.CLOSED) {
      stop(Phase.WAITING);
      what = hasDelivered && what.position().isPresent() ? what.resumable() : what;
    }
  }

  private void stop(Phase next) {
    phase = next;
    shared.reads.withdraw(this);
    backlog.removeAll(backlog.all());
    endRead();
  }

  private void endRead() {
    Optional<Read> ending = read;
    read = Optional.empty();
    ending.ifPresent(Read::close);
  }

  void moveTo(Cover next) {
    Cover before = cover;
    cover = next;
    next.add(this);
    before.remove(this);
    startOver();
    proceed();
  }

  void fail(Failure reason) {
    if (phase != Phase.CLOSED) {
      Optional<Consumer<Result<Watch>>> waiting = admission;
      admission = Optional.empty();
      close();
      waiting.ifPresentOrElse(
          done -> done.accept(Result.failed(reason)), () -> listener.onDenied(reason));
    }
  }

  @Override
  public OptionalLong asOf(String key) {
    boolean hasAll = phase == Phase.FOLLOWING && backlog.isEmpty() && !isDelivering;
    return hasAll ? cover.asOf(key) : OptionalLong.empty();
  }

  @Override
  public void close() {
    if (phase != Phase.CLOSED) {
      stop(Phase.CLOSED);
      if (awaitsMemory) {
        shared.memory.withdraw(this);
      }
      releaseMemory();
      cover.remove(this);
      shared.closed();
    }
  }
}
