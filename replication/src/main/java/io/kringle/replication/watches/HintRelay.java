package io.kringle.replication.watches;

import io.kringle.Names;
import io.kringle.common.Alarm;
import io.kringle.common.Ranges;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.watches.HintMessage.Notify;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.replication.watches.HintMessage.Subscribe;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Fetches the list of recently changed keys once, and passes it on to all nodes in one part of the
 * ring that watch keys. It is a read-through cache of the latest report, and has no period of its
 * own: each subscriber asks when its report is {@link #PERIOD} old, so all ask at about the same
 * time, and the first causes the next round.
 *
 * <p>Invariant: a subscriber gets only reports that were collected for all of its prefixes.
 */
final class HintRelay {
  /** The age at which a report is replaced. */
  static final Duration PERIOD = Duration.ofMillis(3_500);

  /** The time for which a report is reused after its arrival, even if its round was slow. */
  static final Duration MIN_REUSE = Duration.ofMillis(500);

  /** Limits the rounds that new prefixes cause. */
  private static final Duration MIN_INTERVAL = Duration.ofMillis(200);

  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private static final int MAX_BYTES = 16 << 20;
  private static final int SUBSCRIPTION_BYTES = 512;
  private static final int PREFIX_BYTES = 80;

  private final ReplicationContext node;
  private final int maxPrefixes;
  private final Source source;
  private final Alarm alarm;
  private final Map<Subscriber, Subscription> subscriptions = new LinkedHashMap<>();
  private Optional<TimedReport> latest = Optional.empty();

  /** The demand that the latest report covers. */
  private HintDemand covered = HintDemand.NONE;

  private long bytes;
  private long nextFetchAt;
  private boolean isFetching;

  /** Fetches a report; calls {@code done} once, in a later step. */
  interface Source {
    void fetch(HintDemand demand, Consumer<Optional<TimedReport>> done);
  }

  private record Subscriber(Peer peer, Optional<Cell> cell) {}

  private static final class Subscription {
    final HintQueue queue;
    HintDemand demand = HintDemand.NONE;
    boolean isClient;
    boolean seesInternalKeys;
    long bytes;
    long askedAt;
    Optional<Consumer<ClientMessage.Reply>> waiting = Optional.empty();

    Subscription(HintQueue queue) {
      this.queue = queue;
    }

    List<Hint> select(List<Hint> hints) {
      Stream<Hint> wanted =
          hints.stream()
              .filter(hint -> demand.wants(hint) && (seesInternalKeys || !hint.isInternal()));
      return (isClient ? wanted.map(demand.keys()::narrowed) : wanted).toList();
    }

    void reply(ClientMessage.Reply reply) {
      Optional<Consumer<ClientMessage.Reply>> done = waiting;
      waiting = Optional.empty();
      done.ifPresent(each -> each.accept(reply));
    }
  }

  HintRelay(ReplicationContext node, int maxPrefixes, Source source) {
    this.node = node;
    this.maxPrefixes = maxPrefixes;
    this.source = source;
    this.alarm = new Alarm(node.world, this::fetch);
    this.nextFetchAt = node.world.now();
  }

  /** Whether a peer's own watches are subscribed, or fewer than {@code max} subscribers are. */
  boolean hasRoomFor(Peer peer, int max) {
    return subscriptions.size() < max
        || subscriptions.containsKey(new Subscriber(peer, Optional.empty()));
  }

  void subscribe(Peer peer, Subscribe request, Consumer<ClientMessage.Reply> done) {
    Subscriber subscriber = new Subscriber(peer, request.subscriber());
    Subscription subscription = subscriptions.computeIfAbsent(subscriber, this::newSubscription);
    subscription.reply(new ClientMessage.Busy());
    bytes -= subscription.bytes;
    subscription.bytes = SUBSCRIPTION_BYTES;
    Stream.concat(request.prefixes().stream(), request.directories().stream())
        .forEach(text -> subscription.bytes += PREFIX_BYTES + 2L * text.length());
    if (bytes + subscription.bytes > MAX_BYTES) {
      subscriptions.remove(subscriber);
      done.accept(new ClientMessage.Busy());
      return;
    }
    bytes += subscription.bytes;
    subscription.demand = HintDemand.of(request.prefixes(), request.directories());
    subscription.isClient = peer.isClient();
    subscription.seesInternalKeys =
        !peer.isClient()
            || request.prefixes().stream().anyMatch(text -> text.startsWith(Names.INTERNAL));
    subscription.askedAt = node.world.clock();
    subscription.waiting = Optional.of(done);
    latest.filter(this::isRecent).ifPresent(report -> answer(subscription, report));
    if (subscription.waiting.isPresent()) {
      fetchSoon();
    }
  }

  private Subscription newSubscription(Subscriber to) {
    return new Subscription(
        new HintQueue(
            node.world,
            UnaryOperator.identity(),
            hints -> node.routing.tell(to.peer(), new Notify(to.cell(), hints))));
  }

  private boolean isRecent(TimedReport report) {
    long now = node.world.clock();
    return now - report.asOf() < PERIOD.minus(MIN_REUSE).toNanos()
        || now - report.receivedAt() < MIN_REUSE.toNanos();
  }

  private void answer(Subscription subscription, TimedReport timed) {
    if (subscription.waiting.isPresent() && covered.covers(subscription.demand)) {
      Report report = timed.report();
      long age = subscription.askedAt - timed.asOf();
      subscription.reply(
          new Report(
              age <= 0 ? 0 : Math.min(Ranges.MAX_MILLIS, TimeUnit.NANOSECONDS.toMillis(age) + 1),
              subscription.select(report.hints()),
              report.gaps(),
              report.silent()));
    }
  }

  private void fetchSoon() {
    if (!isFetching) {
      alarm.within(Duration.ofNanos(Math.max(0, nextFetchAt - node.world.now())));
    }
  }

  private void fetch() {
    HintDemand demand =
        HintDemand.union(
            subscriptions.values().stream().map(each -> each.demand).toList(), maxPrefixes);
    isFetching = true;
    nextFetchAt = node.world.now() + MIN_INTERVAL.toNanos();
    source.fetch(demand, report -> fetched(demand, report));
  }

  private void fetched(HintDemand demand, Optional<TimedReport> report) {
    isFetching = false;
    latest = report;
    covered = demand;
    for (Subscription each : subscriptions.values()) {
      report.ifPresentOrElse(
          timed -> answer(each, timed), () -> each.reply(new ClientMessage.Busy()));
      if (each.waiting.isPresent()) {
        fetchSoon();
      }
    }
  }

  /** Pushes hints to the subscribers that want them. */
  void push(List<Hint> hints) {
    for (Subscription each : subscriptions.values()) {
      each.select(hints).forEach(each.queue::add);
    }
  }

  /** Drops the subscriptions that were not renewed; returns whether none is left. */
  boolean expire() {
    long now = node.world.clock();
    subscriptions
        .values()
        .removeIf(each -> each.waiting.isEmpty() && now - each.askedAt > LIFETIME.toNanos());
    bytes = subscriptions.values().stream().mapToLong(each -> each.bytes).sum();
    return subscriptions.isEmpty();
  }
}
