package io.kringle.replication.watches;

import io.kringle.common.BoundedMap;
import io.kringle.replication.watches.HintMessage.Gap;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Remembers which keys the replicas of this node have changed during the last {@link #WINDOW}.
 * Followers do so too, because they may become leaders.
 *
 * <p>Invariant: every change to an arc that was committed during its {@link #span}, and is applied
 * here, has a hint. A change is applied after its commit, so the times err on the safe side.
 */
public final class ChangeHistory {
  /** How far reports reach back. The tree must replace a dead node in much less time. */
  public static final Duration WINDOW = Duration.ofSeconds(30);

  /** The number of hints to which those of a busy arc are merged. */
  public static final int MAX_HINTS = 128;

  private static final int MAX_UNMERGED = 4 * MAX_HINTS;
  private static final long SLICE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MIN_LEAP_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int MAX_MARKS = 256;

  private final World world;

  /** Oldest first. */
  private final Deque<Slice> slices = new ArrayDeque<>();

  private final Map<Arc, Slice> newest = new LinkedHashMap<>();

  /** Newest first. One that covers an arc overrides all older ones for that arc. */
  private final Deque<Start> starts = new ArrayDeque<>();

  /** By when each index had been applied. */
  private final Map<Mark, Long> marks = new BoundedMap<>(MAX_MARKS);

  private long interruptions;

  /** How far {@link World#clock} was ahead of {@link World#now} at its latest reading. */
  private long leadNanos;

  private record Slice(Arc arc, long begunAt, List<Hint> hints) {}

  private record Start(Arc arc, long since, long notedAt) {}

  private record Mark(Arc arc, long index) {}

  public ChangeHistory(World world) {
    this.world = world;
  }

  /**
   * The clock takes a jump of the time of day for a suspension, and leaps. Recent changes would
   * then pass for old ones, so the history begins again.
   */
  private long clock() {
    long now = world.clock();
    long before = leadNanos;
    leadNanos = now - world.now();
    if (leadNanos - before > MIN_LEAP_NANOS) {
      interrupt(Arc.CIRCLE);
    }
    return now;
  }

  /** Adds the hint for a change that has just been applied. */
  public void add(Arc arc, Hint hint) {
    long now = clock();
    Slice slice = newest.get(arc);
    if (slice == null || now - slice.begunAt() > SLICE_NANOS) {
      slice = new Slice(arc, now, new ArrayList<>());
      slices.add(slice);
      newest.put(arc, slice);
    }
    slice.hints().add(hint);
    if (slice.hints().size() > MAX_UNMERGED) {
      List<Hint> merged = Hints.merged(slice.hints(), arc, MAX_HINTS);
      slice.hints().clear();
      slice.hints().addAll(merged);
    }
  }

  /** Notes that an arc's records have changed otherwise than by applying its log. */
  public void interrupt(Arc arc) {
    interruptions++;
    starts.addFirst(new Start(arc, clock(), clock()));
    marks.keySet().removeIf(mark -> mark.arc().overlaps(arc));
  }

  /** Returns a callback that fills an arc's history from the reports of other replicas. */
  public Consumer<Report> filler(Arc arc) {
    long before = interruptions;
    long askedAt = clock();
    return report -> {
      long since = new TimedReport(report, askedAt, clock()).since(arc);
      if (interruptions == before && clock() - since > span(arc)) {
        report.hints().forEach(hint -> add(arc, hint));
        starts.addFirst(new Start(arc, since, clock()));
      }
    };
  }

  /** Returns for how many nanoseconds, at most {@link #WINDOW}, an arc's history is complete. */
  private long span(Arc arc) {
    long now = clock();
    long span = WINDOW.toNanos();
    for (Start start : starts) {
      if (start.arc().overlaps(arc)) {
        span = Math.min(span, now - start.since());
      }
      if (start.arc().covers(arc)) {
        break;
      }
    }
    return span;
  }

  public boolean isComplete(Arc arc) {
    return span(arc) == WINDOW.toNanos();
  }

  /** Reports the wanted changes of an arc, in at most {@code max} hints. */
  public Report report(Arc arc, Predicate<Hint> isWanted, int max) {
    List<Gap> gaps =
        isComplete(arc)
            ? List.of()
            : List.of(new Gap(arc, TimeUnit.NANOSECONDS.toMillis(Math.max(0, span(arc)))));
    return new Report(
        0, Hints.merged(hints(arc).filter(isWanted).toList(), arc, max), gaps, List.of());
  }

  private Stream<Hint> hints(Arc arc) {
    return slices.stream()
        .filter(slice -> slice.arc().overlaps(arc))
        .flatMap(slice -> slice.hints().stream());
  }

  /** Notes an applied index, which helps {@link #skip} long after the hints have expired. */
  public void mark(Arc arc, long index) {
    marks.putIfAbsent(new Mark(arc, index), clock());
  }

  /**
   * Advances the log index of a prefix watch past the changes of other keys.
   *
   * @param after the watcher has all changes up to this index
   * @param lagNanos it also has all changes that are older than this
   * @param applied the arc's applied index
   */
  public long skip(Arc arc, String prefix, long after, long lagNanos, long applied) {
    long now = clock();
    long quiet = after;
    if (lagNanos <= span(arc)) {
      quiet =
          hints(arc)
              .filter(hint -> hint.last() > after && hint.mayBeginWith(prefix))
              .mapToLong(hint -> hint.first() - 1)
              .reduce(applied, Math::min);
    }
    for (Map.Entry<Mark, Long> mark : marks.entrySet()) {
      if (now - mark.getValue() > lagNanos && mark.getKey().arc().covers(arc)) {
        quiet = Math.max(quiet, mark.getKey().index());
      }
    }
    return Math.max(after, Math.min(quiet, applied));
  }

  /** Forgets what is older than the window. */
  public void expire() {
    long now = clock();
    while (!slices.isEmpty() && now - slices.element().begunAt() > WINDOW.toNanos() + SLICE_NANOS) {
      Slice expired = slices.remove();
      newest.remove(expired.arc(), expired);
    }
    while (!starts.isEmpty() && now - starts.getLast().notedAt() > WINDOW.toNanos()) {
      starts.removeLast();
    }
  }
}
