package io.kringle.sim.repair;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sim.overlay.Lookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Records the outcomes of key lookups after a simulated fault. */
final class RepairLookups {
  private static final Duration SLOW = Duration.ofSeconds(5);

  private final List<Entry> entries = new ArrayList<>();

  /** One lookup. Times are nanoseconds after the fault. */
  private static final class Entry {
    private final Id key;
    private final Peer by;
    private final long begun;
    private Optional<Long> arrived = Optional.empty();
    private Optional<String> misdelivered = Optional.empty();

    Entry(Id key, Peer by, long begun) {
      this.key = key;
      this.by = by;
      this.begun = begun;
    }

    boolean isLost() {
      return !took(longest -> longest <= Lookup.MAX_DURATION.toNanos());
    }

    boolean isMisdelivered() {
      return misdelivered.isPresent();
    }

    boolean isSlow() {
      return took(delay -> delay > SLOW.toNanos());
    }

    private boolean took(Predicate<Long> delay) {
      return arrived.map(at -> at - begun).filter(delay).isPresent();
    }

    String log() {
      return String.format(
          Locale.ROOT,
          "the lookup of key %s from %s, which started %.2f s after the fault, %s",
          key,
          by,
          begun / 1e9,
          misdelivered.orElse(
              "did not arrive at any node within " + Lookup.MAX_DURATION.toSeconds() + " s"));
    }
  }

  Lookup begin(Id key, Peer by, long now) {
    entries.add(new Entry(key, by, now));
    return new Lookup(entries.size() - 1);
  }

  /** Records a delivery, possibly repeated. {@code owner} is the node closest to the key. */
  void arrived(Lookup lookup, Peer at, Id owner, long now) {
    Entry entry = entries.get(lookup.number());
    if (entry.arrived.isEmpty()) {
      entry.arrived = Optional.of(now);
    }
    if (!at.id().equals(owner)) {
      entry.misdelivered = Optional.of("arrived at " + at + " instead of " + owner);
    }
  }

  RepairFigures.Crash figures() {
    return new RepairFigures.Crash(
        entries.size(),
        (int) entries.stream().filter(Entry::isLost).count(),
        (int) entries.stream().filter(Entry::isMisdelivered).count(),
        Duration.ofNanos(lastFailure().map(entry -> entry.begun).orElse(0L)),
        Duration.ofNanos(
            entries.stream()
                .filter(Entry::isSlow)
                .flatMap(entry -> entry.arrived.stream())
                .max(Long::compare)
                .orElse(0L)));
  }

  Optional<String> describeLastFailure() {
    return lastFailure().map(Entry::log);
  }

  /** Returns the failed lookup that started last. */
  private Optional<Entry> lastFailure() {
    return entries.stream()
        .filter(entry -> entry.isLost() || entry.isMisdelivered())
        .reduce((earlier, later) -> later);
  }
}
