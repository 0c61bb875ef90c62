package io.kringle.node;

import io.kringle.DurationText;
import io.kringle.Finding;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Event;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.TimeOfDay;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the node's wall clock ({@link SteadyClock}) with those of its neighbours, and makes
 * their median the node's {@link TimeOfDay}. Another node's agreed time only breaks a tie between
 * two clocks, so an error cannot circulate. A member compares once a minute, and every second until
 * it first succeeds. Members and clients also compare every second while their system clock is off.
 */
final class ClockMonitor implements RingListener {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final int PEERS_PER_SIDE = 2;
  private static final long TOLERANCE_MILLIS = TimeOfDay.TOLERANCE.toMillis();

  /** Bounds the error of a measurement, half its round trip, well below the tolerance. */
  private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(1);

  /** The end of the year 9999. */
  private static final long MAX_MILLIS = 253_402_300_800_000L;

  private final LayerContext context;
  private final TimeOfDay time;
  private final SteadyClock steady;

  /** The other clocks of the current round, as their distances from the monotonic clock. */
  private final List<Long> offsets = new ArrayList<>();

  /** The agreed times that came with them, in the same form. */
  private final List<Long> agreements = new ArrayList<>();

  private int pending;
  private long dueAtMillis;

  /** Whether the latest round has found this node's clock wrong. */
  private boolean isOff;

  /** How far this node was ahead of the only other clock, if the two disagreed. */
  private Optional<Long> disputeMillis = Optional.empty();

  ClockMonitor(LayerContext context, TimeOfDay time) {
    this.context = context;
    this.time = time;
    this.steady = new SteadyClock(time);
  }

  void start() {
    if (context.ring().isActive()) {
      // A simulation starts the monitor only when it needs it.
      steady.trust();
    }
    time.setChecked(steady.isTrusted());
    time.agree(steady.offset());
    dueAtMillis = time.monotonicMillis();
    context.ring().listen(this);
    context
        .routing()
        .onDeliver(
            NodeMessage.ClockQuery.class, (delivery, query, responder) -> responder.reply(reply()));
    context.world().after(TICK, this::tick);
  }

  private NodeMessage.ClockReply reply() {
    return new NodeMessage.ClockReply(
        steady.millis(), time.isChecked() ? Optional.of(time.millis()) : Optional.empty());
  }

  private boolean isSkewed() {
    return Math.abs(time.skewMillis()) > TOLERANCE_MILLIS;
  }

  @Override
  public void joined() {
    dueAtMillis = time.monotonicMillis();
    compareIfDue();
  }

  @Override
  public void arrived(Peer peer) {
    dueAtMillis = time.monotonicMillis();
  }

  private void tick() {
    if (!steady.isTrusted() && servesWithoutComparing()) {
      steady.trust();
      time.setChecked(true);
    }
    steady.tick();
    compareIfDue();
    context.world().after(TICK, this::tick);
  }

  /** Whether the node uses its time, although no regular comparison can confirm it. */
  private boolean servesWithoutComparing() {
    Peer self = context.ring().self();
    boolean isAlone = context.ring().leafSet().peers().isEmpty();
    return self.isClient()
        ? !isAlone
        : isAlone
            && context.records().arcs().stream()
                .anyMatch(arc -> arc.leader().equals(Optional.of(self.id())));
  }

  /** A client has no period, since it would have to dial its leaves. */
  private void compareIfDue() {
    boolean isDue =
        !context.ring().self().isClient()
            && (time.monotonicMillis() >= dueAtMillis || !time.isChecked());
    if (pending > 0 || !(isDue || isOff || isSkewed() || disputeMillis.isPresent())) {
      return;
    }
    dueAtMillis = time.monotonicMillis() + PERIOD.toMillis();
    LeafSet leaves = context.ring().leafSet();
    List<Peer> peers =
        Stream.of(leaves.clockwise(), leaves.counterClockwise())
            .flatMap(side -> side.stream().limit(PEERS_PER_SIDE))
            .distinct()
            .toList();
    offsets.clear();
    agreements.clear();
    pending = peers.size();
    if (peers.isEmpty()) {
      conclude();
    }
    peers.forEach(this::ask);
  }

  private void ask(Peer peer) {
    long sentAt = time.monotonicMillis();
    context
        .routing()
        .ask(
            peer,
            new NodeMessage.ClockQuery(),
            AskOptions.within(MAX_ROUND_TRIP),
            result -> {
              long roundTrip = time.monotonicMillis() - sentAt;
              if (result instanceof Result.Ok<Message> ok
                  && ok.value() instanceof NodeMessage.ClockReply reply
                  && isValid(reply.millis())
                  && roundTrip <= MAX_ROUND_TRIP.toMillis()) {
                long repliedAt = sentAt + roundTrip / 2;
                offsets.add(reply.millis() - repliedAt);
                reply
                    .agreedMillis()
                    .filter(ClockMonitor::isValid)
                    .ifPresent(agreed -> agreements.add(agreed - repliedAt));
              }
              if (--pending == 0 && !offsets.isEmpty()) {
                conclude();
              }
            });
  }

  private static boolean isValid(long millis) {
    return millis >= 0 && millis < MAX_MILLIS;
  }

  private void conclude() {
    offsets.forEach(steady::compare);
    long own = steady.offset();
    List<Long> all = Stream.concat(Stream.of(own), offsets.stream()).sorted().toList();
    long lower = all.get((all.size() - 1) / 2);
    long upper = all.get(all.size() / 2);
    time.agree(breakTie(lower, upper));
    if (!offsets.isEmpty()) {
      time.setChecked(true);
    }
    if (isSkewed() && !isOff) {
      context.world().report(Event.of("clock-skew").with("ahead", time.skewMillis() + "ms"));
    }
    isOff = isSkewed();
    disputeMillis =
        Optional.of(offsets)
            .filter(others -> others.size() == 1)
            .map(others -> own - others.get(0))
            .filter(ahead -> Math.abs(ahead) > TOLERANCE_MILLIS);
  }

  /**
   * Of two medians, the one nearer to the previous agreement is the clock that has not jumped. A
   * node that has just started takes that agreement from the others. If they have none either, the
   * earlier time wins: it may delay or repeat tasks, whereas the later one would expire them.
   */
  private long breakTie(long lower, long upper) {
    long previous =
        time.isChecked()
            ? time.millis() - time.monotonicMillis()
            : agreements.stream().min(Long::compare).orElse(lower);
    return Math.abs(lower - previous) <= Math.abs(upper - previous) ? lower : upper;
  }

  void health(HealthReport report) {
    if (isOff && isSkewed()) {
      report.action(
          Finding.CLOCK_SKEW,
          ("the clock of this node is %s the agreed time, which the node uses: synchronize its"
                  + " clock; if most clocks have jumped, their time counts after %s")
              .formatted(describe(time.skewMillis()), DurationText.of(SteadyClock.DELAY)));
    } else if (!isOff && disputeMillis.isPresent()) {
      report.action(
          Finding.CLOCK_SKEW,
          "the clock of this node is %s the only other node that answers: synchronize both clocks"
              .formatted(describe(disputeMillis.get())));
    }
  }

  private static String describe(long aheadMillis) {
    Duration rounded = Duration.ofSeconds(Math.round(Math.abs(aheadMillis) / 1e3));
    return DurationText.of(rounded) + (aheadMillis > 0 ? " ahead of" : " behind");
  }

  double skewSeconds() {
    return (isOff ? time.skewMillis() : disputeMillis.orElseGet(time::skewMillis)) / 1e3;
  }
}
