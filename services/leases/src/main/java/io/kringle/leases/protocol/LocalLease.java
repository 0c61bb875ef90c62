package io.kringle.leases.protocol;

import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.leases.messages.LeaseMessage;
import java.util.Optional;
import java.util.function.Consumer;

/** A node's state for one lease that it waits for or holds. Used on the event loop only. */
public final class LocalLease {

  enum State {
    WAITING,
    HELD,
    ENDED
  }

  /** The user of a granted lease. */
  public interface Holder {

    /** Returns whether the holder has stopped using the lease, which then is not renewed again. */
    boolean hasEnded();

    /**
     * Reports that the lease is valid until a later time of {@link io.kringle.ring.World#clock}.
     */
    void extended(long validUntil);

    /** Reports that the lease has expired, was revoked, or ends because the node stops. */
    void lost();
  }

  final LeaseSpec spec;
  final int shard;
  final long validityNanos;
  final Consumer<Result<Optional<LocalLease>>> done;

  State state = State.WAITING;
  long id;

  /** Whether the request with this id has no known outcome, and so may still arrive. */
  boolean isInDoubt;

  /** Zero until the leader has issued a token. */
  long token;

  /** Invariant: no leader removes the lease before this time, unless it is withdrawn. */
  long validUntil;

  /** The last one received. It may arrive before the token, or name an expired one. */
  Optional<LeaseMessage.Granted> granted = Optional.empty();

  Optional<Holder> holder = Optional.empty();
  Runnable whenQueued = () -> {};
  boolean isOverdue;
  Timer timeout = Timer.NONE;

  LocalLease(LeaseSpec spec, Consumer<Result<Optional<LocalLease>>> done) {
    this.spec = spec;
    this.done = done;
    shard = LeaseShards.ALL.of(spec.name());
    validityNanos = LeaseSpec.validity(spec.ttl()).toNanos();
  }

  /** Returns whether a held lease has run out, or its holder has ended it. */
  boolean hasLapsed(long now) {
    return state == State.HELD
        && (validUntil - now <= 0 || (holder.isPresent() && holder.get().hasEnded()));
  }

  boolean isGranted() {
    return token != 0 && granted.isPresent() && granted.get().token() == token;
  }

  public LeaseSpec spec() {
    return spec;
  }

  /** Returns the token and resource of a granted lease. They do not change afterwards. */
  public LeaseMessage.Granted granted() {
    return granted.orElseThrow();
  }

  /** Returns the end of the lease's validity, on {@link io.kringle.ring.World#clock}. */
  public long validUntil() {
    return validUntil;
  }

  /** Sets an action that runs whenever the leader has given the lease a place in its line. */
  public void whenQueued(Runnable action) {
    whenQueued = action;
  }

  /** Sets the user of the lease. Call it in the step in which the lease is granted. */
  public void heldBy(Holder user) {
    holder = Optional.of(user);
  }
}
