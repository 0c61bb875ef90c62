package io.kringle.pubsub.protocol.support;

import io.kringle.Finding;
import io.kringle.Names;
import io.kringle.common.BoundedMap;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the consumers whose offsets this node keeps, and that stay at one message. It outlives
 * their dispatchers and subscribers, because the message may be what ends those.
 */
public final class StuckConsumers {
  private static final long STUCK_NANOS = Duration.ofSeconds(20).toNanos();

  /** Without a further report, the consumer has stopped or has another leader. */
  private static final long VALID_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int MAX_CONSUMERS = 1_024;

  private final World world;
  private final BoundedMap<IndexEntry, Entry> entries = new BoundedMap<>(MAX_CONSUMERS);

  /** {@code inherited} counts the failures that other reporters have had. */
  private record Entry(Attempts total, long reporter, int inherited, long since, long reported) {}

  public StuckConsumers(World world) {
    this.world = world;
  }

  /**
   * Notes the oldest message that a consumer has not got past.
   *
   * @param reporter changes whenever the failures are counted from zero again
   * @param since when the handler began with the message, at the latest
   */
  public void report(IndexEntry consumer, Attempts latest, long reporter, long since) {
    Entry earlier =
        entries
            .find(consumer)
            .filter(entry -> entry.total().sequence() == latest.sequence())
            .orElseGet(() -> new Entry(latest, reporter, 0, since, since));
    int inherited =
        reporter == earlier.reporter() ? earlier.inherited() : earlier.total().failures();
    Attempts total =
        new Attempts(
            latest.sequence(),
            latest.key().isEmpty() ? earlier.total().key() : latest.key(),
            (int) Math.min(Integer.MAX_VALUE, (long) inherited + latest.failures()),
            latest.error().isEmpty() ? earlier.total().error() : latest.error());
    long first = since - earlier.since() < 0 ? since : earlier.since();
    entries.putNewest(consumer, new Entry(total, reporter, inherited, first, world.now()));
  }

  /** Forgets a consumer's message, unless it follows this one. */
  public void passed(IndexEntry consumer, long sequence) {
    entries.computeIfPresent(
        consumer, (_, entry) -> entry.total().sequence() <= sequence ? null : entry);
  }

  public void forget(IndexEntry consumer) {
    entries.remove(consumer);
  }

  /** Returns the message on which a consumer is stuck. */
  public Optional<Attempts> find(IndexEntry consumer) {
    return entries.find(consumer).filter(this::isStuck).map(Entry::total);
  }

  private boolean isStuck(Entry entry) {
    return entry.reported() - entry.since() >= STUCK_NANOS
        && world.now() - entry.reported() < VALID_NANOS;
  }

  public void health(HealthReport report) {
    report.actions(
        Finding.CONSUMER_STUCK,
        entries.entrySet().stream()
            .filter(each -> isStuck(each.getValue()))
            .map(each -> describe(each.getKey(), each.getValue().total()))
            .toList(),
        "topic describe");
  }

  private static String describe(IndexEntry consumer, Attempts message) {
    String key = message.key().isEmpty() ? "" : " with the key " + Names.abbreviate(message.key());
    String attempts =
        message.failures() == 0
            ? "its handler has not finished"
            : "attempt %d has failed: %s".formatted(message.failures(), message.error());
    return "%s of topic %s is stuck on message %d%s; %s; fix the handler, or see 'topic seek'"
        .formatted(
            HoldNames.of(consumer),
            Names.abbreviate(consumer.topic()),
            message.sequence(),
            key,
            attempts)
        .replaceAll("\\p{Cc}", " ");
  }
}
