package io.kringle.store.protocol;

import io.kringle.WriteCondition;
import io.kringle.common.Ranges;
import io.kringle.replication.Effect;
import io.kringle.replication.Effect.Destination;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Posting;
import io.kringle.replication.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Adds the effects of a transaction to its writes. */
final class Postings {
  /**
   * Enough for the transactions without writes to meet rarely. Each has a cursor at a destination.
   */
  private static final int SPARE_RECORDS = 1_024;

  private Postings() {}

  /** Returns the write that holds the effects of a transaction that has no other. */
  static Write spare(long number) {
    return new Write(
        Outboxes.SPARE + Math.floorMod(number, SPARE_RECORDS),
        WriteCondition.NONE,
        Optional.empty());
  }

  /**
   * Returns the writes with their postings. The first holds the effects: it is applied last, so the
   * markers are in place before anything is sent.
   */
  static List<Write> attach(List<Write> writes, List<Effect> effects, RandomGenerator random) {
    if (effects.isEmpty()) {
      return writes;
    }
    long transaction = random.nextLong(1, Ranges.MAX_NUMBER);
    Map<Destination, List<Effect>> byDestination = new LinkedHashMap<>();
    for (int i = 0; i < effects.size(); i++) {
      Effect each = effects.get(i);
      byDestination
          .computeIfAbsent(each.to(), _ -> new ArrayList<>())
          .add(each.with(transaction + i, each.payer()));
    }
    Write holder = writes.isEmpty() ? spare(transaction) : writes.getFirst();
    List<String> others = writes.stream().skip(1).map(Write::key).toList();
    List<Posting> held = new ArrayList<>();
    List<Posting> markers = new ArrayList<>();
    byDestination.forEach((to, own) -> {
      boolean isOrdered = own.stream().anyMatch(Effect::isOrdered);
      held.add(new Posting(transaction, 0, to, isOrdered ? others : List.of(), own));
      if (isOrdered) {
        markers.add(new Posting(transaction, 0, to, List.of(holder.key()), List.of()));
      }
    });
    List<Write> all = new ArrayList<>(List.of(holder.posting(held)));
    writes.stream().skip(1).forEach(write -> all.add(write.posting(markers)));
    return all;
  }
}
