package io.kringle.pubsub.internal.durable;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * What the marks of a durable subscription come to; an item that is no mark says nothing. The
 * subscriber that took it last holds it. A former holder that does not know yet may have written
 * since: what it says it was done with, was done.
 *
 * @param last number of the last item
 * @param term number of the item by which it was taken, or forgotten, last; 0: neither ever
 * @param place everything up to this number was done; empty: there is no such subscription
 * @param holder the node that its subscriber was on
 */
public record DurableState(long last, long term, Optional<Long> place, Optional<Peer> holder) {

  public static DurableState of(Ledgers.Page page) {
    long term = 0;
    long forgotten = 0;
    Optional<Long> place = Optional.empty();
    Optional<Peer> holder = Optional.empty();
    for (Ledgers.Item item : page.items()) {
      Optional<DurableEntry> read = DurableEntry.of(item.payload());
      if (read.isEmpty()) {
        continue;
      }
      DurableEntry entry = read.get();
      long its = entry.term() == DurableEntry.ACQUIRE ? item.sequence() : entry.term();
      if (entry.place() == DurableEntry.DELETED) {
        term = item.sequence();
        forgotten = term;
        place = Optional.empty();
        holder = Optional.empty();
      } else if (its > forgotten) {
        place = Optional.of(Math.max(entry.place(), place.orElse(0L)));
        holder = its >= term ? Optional.of(entry.holder()) : holder;
        term = Math.max(term, its);
      }
    }
    return new DurableState(page.last(), term, place, holder);
  }
}
