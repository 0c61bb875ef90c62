package io.kringle.replication;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.util.Optional;

/**
 * A message or a task that waits in an outbox for its topic or queue.
 *
 * @param id random and positive; see {@link OutboxPosition}
 * @param envelope the payload with its headers
 * @param terms those of a task, unless they are the default ones
 * @param payer the {@linkplain Grant#label label} of the token for which it counts
 */
public record Effect(
    Destination to, long id, Bytes envelope, Optional<TaskTerms> terms, String payer) {
  /** An upper bound of the encoded numbers, and of the label. */
  private static final int OVERHEAD_BYTES = 160;

  public Effect {
    Grant.checkLabel(payer);
  }

  /** Creates an effect that has neither an id nor a payer yet. */
  public Effect(Destination to, Bytes envelope, Optional<TaskTerms> terms) {
    this(to, 0, envelope, terms, FairShare.ANONYMOUS);
  }

  /** A topic or a queue. */
  public record Destination(boolean isQueue, String name) {
    public Destination {
      Names.check(name);
    }

    /** Returns why a token may not send to it; empty if it may. */
    public Optional<String> denial(Grant sender) {
      return isQueue
          ? sender.nameDenial(Role.PUBLISH, name)
          : sender.topicDenial(Role.PUBLISH, name);
    }

    int bytes() {
      return Bytes.utf8(name).size();
    }

    @Override
    public String toString() {
      return (isQueue ? "queue " : "topic ") + Names.abbreviate(name);
    }
  }

  /** Returns an upper bound of the encoded size. */
  public int bytes() {
    return OVERHEAD_BYTES + to.bytes() + envelope.size() + terms.map(TaskTerms::bytes).orElse(0);
  }

  /** Whether it must arrive in the order of commits: a message, or a task in a lane. */
  public boolean isOrdered() {
    return !to.isQueue() || terms.flatMap(TaskTerms::lane).isPresent();
  }

  /** Returns a copy with another id and payer. */
  public Effect with(long otherId, String otherPayer) {
    return new Effect(to, otherId, envelope, terms, otherPayer);
  }
}
