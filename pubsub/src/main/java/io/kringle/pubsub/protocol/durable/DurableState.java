package io.kringle.pubsub.protocol.durable;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * The current subscriber and the offset of a durable subscription, derived from its log. The last
 * subscriber to acquire the subscription holds it, but offsets written later by a former holder
 * still count.
 *
 * @param last the sequence number of the last item
 * @param term the sequence number of the last acquisition or deletion; 0 if there was none
 * @param offset the committed offset; empty if the subscription does not exist
 * @param epoch the topic's epoch, to which the offset refers
 * @param holder the holder's node
 */
public record DurableState(
    long last, long term, Optional<Long> offset, int epoch, Optional<Peer> holder) {

  public static DurableState of(Ledgers.Page page) {
    long term = 0;
    long forgotten = 0;
    int epoch = 0;
    Optional<Long> offset = Optional.empty();
    Optional<Peer> holder = Optional.empty();
    for (Ledgers.Item item : page.items()) {
      Optional<DurableEntry> read = DurableEntry.of(item.payload());
      if (read.isEmpty()) {
        continue;
      }
      DurableEntry entry = read.get();
      // A term that has not begun would outrank all later acquisitions.
      long its =
          entry.term() == DurableEntry.ACQUIRE
              ? item.sequence()
              : Math.min(entry.term(), item.sequence());
      if (entry.offset() == DurableEntry.DELETED) {
        term = item.sequence();
        forgotten = term;
        offset = Optional.empty();
        epoch = 0;
        holder = Optional.empty();
      } else if (its > forgotten) {
        if (entry.epoch() >= epoch) {
          long former = entry.epoch() == epoch ? offset.orElse(0L) : 0;
          offset = Optional.of(Math.max(entry.offset(), former));
          epoch = entry.epoch();
        }
        holder = its >= term ? Optional.of(entry.holder()) : holder;
        term = Math.max(term, its);
      }
    }
    return new DurableState(page.last(), term, offset, epoch, holder);
  }
}
