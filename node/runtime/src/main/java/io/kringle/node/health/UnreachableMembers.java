package io.kringle.node.health;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Remembers the last {@value #MAX_NAMED} members that this node has failed to reach and has not
 * heard from since, so that the errors of all features can name them. Not thread-safe.
 */
public final class UnreachableMembers implements RingListener {
  private static final int MAX_NAMED = 3;
  private static final int MAX_REASON_LENGTH = 240;
  private static final long LIFETIME_NANOS = Duration.ofSeconds(30).toNanos();
  private static final String REPLACED =
      "this node has the address of an earlier member, %s, but not its data, as after a replaced"
          + " disk: the other replicas restore the data if they are a majority; see 'kringle"
          + " status'";
  private static final List<Failure.Kind> EXPLAINED =
      List.of(Failure.Kind.UNAVAILABLE, Failure.Kind.OUTCOME_UNKNOWN, Failure.Kind.TIMEOUT);

  private final World world;
  private final Peer self;
  private final BoundedMap<Id, Attempt> attempts = new BoundedMap<>(MAX_NAMED);

  private record Attempt(Peer member, String reason, long at) {}

  public UnreachableMembers(World world, Peer self) {
    this.world = world;
    this.self = self;
  }

  /** Notes a lost connection or a failed dial. */
  public void failed(Peer peer, String reason) {
    if (!peer.isClient()) {
      String brief =
          reason.length() <= MAX_REASON_LENGTH
              ? reason
              : reason.substring(0, MAX_REASON_LENGTH) + "...";
      attempts.putNewest(peer.id(), new Attempt(peer, brief, world.now()));
    }
  }

  /** A silent member is found dead long before its connection times out. */
  @Override
  public void lost(Peer peer) {
    failed(peer, attempts.find(peer.id()).map(Attempt::reason).orElse("it is silent, or has left"));
  }

  /** Notes a message from a peer. */
  public void heard(Peer peer) {
    if (!attempts.isEmpty()) {
      attempts.remove(peer.id());
    }
  }

  /** Appends the addresses and reasons to a failure of a kind that a missing member can cause. */
  public Failure explain(Failure failure) {
    Map<String, String> byReason = new LinkedHashMap<>();
    String replaced = "";
    for (Attempt each : attempts.values()) {
      if (world.now() - each.at() >= LIFETIME_NANOS) {
        continue;
      }
      if (each.member().endpoint().equals(self.endpoint())) {
        replaced = "; " + REPLACED.formatted(each.member().id().brief());
      } else if (!failure.message().contains(each.member() + ": ")) {
        byReason.merge(
            each.reason(), each.member().endpoint().toString(), (one, next) -> one + " or " + next);
      }
    }
    String members =
        byReason.entrySet().stream()
            .map(each -> each.getValue() + " (" + each.getKey() + ")")
            .collect(Collectors.joining(", "));
    String causes = replaced + (members.isEmpty() ? "" : "; this node cannot reach " + members);
    return causes.isEmpty() || !EXPLAINED.contains(failure.kind())
        ? failure
        : Failure.of(failure.kind(), failure.message() + causes);
  }
}
