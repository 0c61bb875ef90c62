package io.kringle.replication;

import io.kringle.Names;
import io.kringle.Transaction;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.Effect.Destination;
import java.util.List;

/**
 * What one transaction leaves in the outbox of one record for one destination (ADR 65). The first
 * record that the transaction writes holds the effects. Each other one gets a <em>marker</em>
 * without effects, behind which the messages of later transactions wait.
 *
 * @param transaction a random id
 * @param version the version that the transaction has given this record; 0 until it is applied
 * @param related for the holder, the keys with a marker; for a marker, the key of the holder
 */
public record Posting(
    long transaction, long version, Destination to, List<String> related, List<Effect> effects) {
  private static final int OVERHEAD_BYTES = 40;

  public Posting {
    Ranges.notNegative("a version", version);
    related = Ranges.atMost("keys", Transaction.MAX_KEYS - 1, related);
    effects = Ranges.atMost("effects", Transaction.MAX_EFFECTS, effects);
    if (!related.stream().allMatch(Names::isName)
        || !effects.stream().map(Effect::to).allMatch(to::equals)
        || (effects.isEmpty() && related.size() != 1)) {
      throw new IllegalArgumentException("the effects of a transaction are malformed");
    }
  }

  public boolean isMarker() {
    return effects.isEmpty();
  }

  /** Returns an upper bound of the encoded size. */
  public int bytes() {
    return OVERHEAD_BYTES
        + to.bytes()
        + related.stream().mapToInt(key -> Bytes.utf8(key).size() + 2).sum()
        + effects.stream().mapToInt(Effect::bytes).sum();
  }

  /** Returns the total {@link #bytes}. */
  public static int bytes(List<Posting> all) {
    return all.isEmpty() ? 0 : all.stream().mapToInt(Posting::bytes).sum();
  }

  /** Returns a copy in a record that has got a version. */
  public Posting at(long written) {
    return new Posting(transaction, written, to, related, effects);
  }

  Posting paidBy(String payer) {
    return new Posting(
        transaction,
        version,
        to,
        related,
        effects.stream().map(it -> it.with(it.id(), payer)).toList());
  }
}
