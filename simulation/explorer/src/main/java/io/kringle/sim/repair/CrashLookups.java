package io.kringle.sim.repair;

import io.kringle.sim.Report;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.LookupHistory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Evaluates the key lookups that followed the crash of many nodes, oldest first. */
record CrashLookups(long crashNanos, List<LookupHistory.Entry> lookups) {
  private static final Duration SLOW = Duration.ofSeconds(5);

  void describe(Report report) {
    long slowUntil =
        lookups.stream()
            .filter(each -> each.latency().filter(time -> time.compareTo(SLOW) > 0).isPresent())
            .mapToLong(each -> each.arrivals().get(0).nanos())
            .max()
            .orElse(crashNanos);
    report
        .add("lookups", lookups.size())
        .add(
            "lost",
            lookups.stream().filter(CrashLookups::isLost).count(),
            "lookups that did not arrive within 30 s")
        .add(
            "misdelivered",
            lookups.stream().filter(each -> each.misdeliveredTo().isPresent()).count(),
            "lookups that arrived at a node other than the key's owner")
        .add(
            "correct_after_s",
            lastFailure().map(each -> secondsUntil(each.begunNanos())).orElse(0.0),
            "time from the crash until the last failed lookup started")
        .add(
            "slow_until_s",
            secondsUntil(slowUntil),
            "time from the crash until the last slow lookup (over 5 s) ended");
  }

  /** Describes the last failed lookup, if it started more than the given time after the crash. */
  Optional<String> failureAfter(Duration limit) {
    return lastFailure()
        .filter(last -> last.begunNanos() - crashNanos > limit.toNanos())
        .map(this::story);
  }

  private String story(LookupHistory.Entry failed) {
    return String.format(
        Locale.ROOT,
        "the lookup of key %s from %s, which started %.2f s after the fault, %s",
        failed.key(),
        failed.origin(),
        secondsUntil(failed.begunNanos()),
        failed
            .misdeliveredTo()
            .map(at -> "arrived at " + at + " instead of " + failed.owner())
            .orElse("did not arrive at any node within " + Lookup.MAX_DURATION.toSeconds() + " s"));
  }

  private Optional<LookupHistory.Entry> lastFailure() {
    return lookups.stream()
        .filter(each -> isLost(each) || each.misdeliveredTo().isPresent())
        .reduce((earlier, later) -> later);
  }

  private static boolean isLost(LookupHistory.Entry lookup) {
    return lookup.latency().filter(Lookup::isInTime).isEmpty();
  }

  private double secondsUntil(long nanos) {
    return (nanos - crashNanos) / 1e9;
  }
}
