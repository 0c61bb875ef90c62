package io.kringle.services.internal.shard;

import io.kringle.ring.UnknownFields;
import io.kringle.services.messages.TaskItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How many attempts may begin by the rate of a queue. What has begun is counted in slots, of which
 * {@value #SLOTS} make up the time that the rate is for. One more counts as a whole, so that there
 * are never too many in any time of that length; there may be one in {@value #SLOTS} fewer.
 */
final class Pacing {
  private static final int SLOTS = 16;

  private final int most;
  private final long length;
  private final long slot;
  private final long now;
  private final UnknownFields unknown;

  /** What has begun in each slot that counts, the present one last. */
  private final List<Long> counts = new ArrayList<>();

  Pacing(Optional<TaskItem.Limits> limits, TaskItem.Begun begun, long now) {
    this.most = limits.map(TaskItem.Limits::mostBegun).orElse(Integer.MAX_VALUE);
    this.length = Math.max(1, (limits.map(TaskItem.Limits::per).orElse(0L) + SLOTS - 1) / SLOTS);
    this.now = now;
    this.unknown = begun.unknown();
    this.slot = now / length;
    for (long each = slot - SLOTS; each <= slot; each++) {
      long place = begun.length() == length ? each - begun.first() : -1;
      boolean isKnown = place >= 0 && place < begun.counts().size();
      counts.add(isKnown ? begun.counts().get((int) place) : 0L);
    }
  }

  /** So many may begin now. */
  int free() {
    return (int) Math.max(0, most - counts.stream().mapToLong(Long::longValue).sum());
  }

  /** When there may be more than none: the first slot with any counts no more. */
  Duration untilFree() {
    int first = 0;
    while (first < SLOTS && counts.get(first) == 0) {
      first++;
    }
    return Duration.ofMillis((slot + first + 1) * length - now);
  }

  /** What is to be remembered when so many begin now; empty: there is no rate. */
  Optional<TaskItem.Begun> after(int more) {
    if (most == Integer.MAX_VALUE) {
      return Optional.empty();
    }
    List<Long> next = new ArrayList<>(counts);
    next.set(SLOTS, next.get(SLOTS) + more);
    return Optional.of(new TaskItem.Begun(length, slot - SLOTS, next, unknown));
  }
}
