package io.kringle.node.clients;

import io.kringle.common.Scheduler;
import io.kringle.node.clients.ClientListMessage.ClientPage;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The latest reports of the client nodes that report here. Used in steps of the node. */
final class ClientTable {
  /** The maximum number of entries. A full table ignores new clients. */
  static final int CAPACITY = 16_384;

  /** The time after its latest report at which a client counts as dead. */
  private static final Duration EXPIRY = ClientReporter.IDLE_INTERVAL.multipliedBy(3);

  /** Limits the work that the reports to a full table cause. */
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  private final Scheduler clock;
  private final NavigableMap<Id, Entry> entries = new TreeMap<>();
  private long sweptAt;

  /** The programs that use this node over HTTP. */
  Collection<VerifiedClient> programs = List.of();

  private record Entry(VerifiedClient client, long reportedAt) {}

  ClientTable(Scheduler clock) {
    this.clock = clock;
    sweptAt = clock.now();
  }

  void put(VerifiedClient client) {
    if (isFull() && clock.now() - sweptAt >= SWEEP_INTERVAL.toNanos()) {
      sweep();
    }
    if (!isFull() || entries.containsKey(client.id())) {
      entries.put(client.id(), new Entry(client, clock.now()));
    }
  }

  void remove(Id client) {
    entries.remove(client);
  }

  ClientPage page(Optional<Id> after) {
    sweep();
    Stream<VerifiedClient> nodes =
        after.map(id -> entries.tailMap(id, false)).orElse(entries).values().stream()
            .limit(ClientListMessage.MAX_ITEMS)
            .map(Entry::client);
    return new ClientPage(
        Stream.concat(nodes, programs.stream())
            .filter(client -> after.isEmpty() || client.id().compareTo(after.get()) > 0)
            .sorted(Comparator.comparing(VerifiedClient::id))
            .limit(ClientListMessage.MAX_ITEMS)
            .toList(),
        isFull());
  }

  int size() {
    sweep();
    return entries.size();
  }

  private boolean isFull() {
    return entries.size() >= CAPACITY;
  }

  private void sweep() {
    sweptAt = clock.now();
    entries.values().removeIf(entry -> sweptAt - entry.reportedAt() >= EXPIRY.toNanos());
  }
}
