package io.kringle.node;

import io.kringle.GapRecovery;
import io.kringle.IdRange;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Role;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the unavailable key ranges of the ring, for reads that skip them and for recovery. Used in
 * steps of the node.
 */
final class LostRanges {
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final World world;
  private final Walk walk;
  private Optional<Survey> latest = Optional.empty();

  private record Survey(long at, List<Arc> unavailable) {}

  /** Lists the members in a sector, and the descriptions of those that respond. */
  interface Walk {
    void start(
        Arc sector,
        Duration timeout,
        BiConsumer<MemberList, Collection<NodeMessage.NodeDescription>> done);
  }

  LostRanges(World world, Walk walk) {
    this.world = world;
    this.walk = walk;
  }

  /** Reports the ranges that cannot be served, possibly from a survey of the last seconds. */
  void unavailable(ProtocolStack stack, boolean acceptsRecent, Consumer<List<Arc>> done) {
    Optional<Survey> recent =
        latest.filter(each -> acceptsRecent && world.now() - each.at() < MAX_AGE_NANOS);
    if (recent.isPresent()) {
      done.accept(recent.get().unavailable());
      return;
    }
    // A client that may not read skips nothing, and its scan reports the denial.
    stack.listMembers(
        Role.READ,
        TIMEOUT,
        ring -> {
          List<Arc> ranges =
              ring.fold(MemberList::unavailableRanges, denial -> List.<IdRange>of()).stream()
                  .map(LostRanges::arcOf)
                  .toList();
          latest = Optional.of(new Survey(world.now(), ranges));
          done.accept(ranges);
        });
  }

  /** Implements {@link io.kringle.Kringle#recoverGap}. */
  void recover(
      ProtocolStack stack,
      IdRange named,
      RecoveryConsent consent,
      Consumer<Result<GapRecovery>> done) {
    walk.start(
        Arc.CIRCLE,
        TIMEOUT,
        (ring, nodes) -> {
          GapRecovery found = assess(ring, named);
          if (consent == RecoveryConsent.LOSE_RECORDS && found.obstacles().isEmpty()) {
            List<ArcStatus> replicas =
                nodes.stream().flatMap(node -> node.arcs().stream()).toList();
            stack
                .backups()
                .declareEmpty(
                    arcOf(found.range()), replicas, result -> done.accept(outcome(found, result)));
          } else {
            done.accept(Result.ok(found));
          }
        });
  }

  private static Result<GapRecovery> outcome(GapRecovery found, Result<Arc> declared) {
    return declared.fold(
        range -> Result.ok(new GapRecovery(found.range(), found.absent(), List.of(), true)),
        failure ->
            failure.kind() == Failure.Kind.REFUSED
                ? Result.ok(
                    new GapRecovery(
                        found.range(), found.absent(), List.of(failure.message()), false))
                : Result.failed(failure));
  }

  /** The consent is for both ends, so a gap that has grown since the operator saw it is refused. */
  private static GapRecovery assess(MemberList ring, IdRange range) {
    List<String> obstacles = new ArrayList<>();
    if (!ring.gaps().contains(range)) {
      obstacles.add(
          "the ring has no gap %s; 'kringle arc list' shows its gaps".formatted(range.brief()));
    }
    if (ring.partial()) {
      obstacles.add("not all nodes could be asked for their replicas; retry later");
    }
    for (NodeInfo node : ring.reports()) {
      node.arcs().stream()
          .filter(arc -> arcOf(new IdRange(arc.from(), arc.to())).overlaps(arcOf(range)))
          .forEach(arc ->
              obstacles.add(
                  "%s at %s has a replica of arc %s in the range"
                      .formatted(node.member().name(), node.endpoint(), arc.number())));
    }
    Set<String> responded = ring.reports().stream().map(NodeInfo::id).collect(Collectors.toSet());
    List<RingMember> absent =
        ring.members().stream().filter(member -> !responded.contains(member.id())).toList();
    return new GapRecovery(range, absent, obstacles, false);
  }

  private static Arc arcOf(IdRange range) {
    return new Arc(Id.ofHex(range.from()), Id.ofHex(range.to()));
  }
}
