package io.kringle.transport.nat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Find;
import io.kringle.transport.nat.NatMessage.Found;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One iterative lookup of a node, as in Kademlia (Maymounkov, Mazières 2002). It asks the members
 * closest to the id in parallel, so a dead member does not delay a hit. It asks only members that
 * can be dialled, so a lookup never needs a lookup.
 */
final class NodeSearch {
  private static final int MAX_REQUESTS = 48;

  /** A node, the member that knows it, and the addresses that the node gave to that member. */
  record Location(Peer node, Peer relay, List<Endpoint> addresses) {}

  private final NatContext context;
  private final Id target;
  private final Optional<Id> avoided;
  private final Consumer<Result<Location>> done;
  private final List<Peer> learnt = new ArrayList<>();
  private final Set<Id> asked = new LinkedHashSet<>();
  private final Set<Id> failed = new LinkedHashSet<>();
  private Optional<Location> secondBest = Optional.empty();
  private String lastError = "this node knows no member";
  private int waiting;
  private boolean ended;

  /**
   * Prepares a search.
   *
   * @param avoided a relay that is the result only if no other knows the node
   */
  NodeSearch(NatContext context, Id target, Optional<Id> avoided, Consumer<Result<Location>> done) {
    this.context = context;
    this.target = target;
    this.avoided = avoided;
    this.done = done;
  }

  void advance() {
    List<Peer> closest =
        context
            .closest(target, learnt)
            .filter(member -> !failed.contains(member.id()))
            .limit(NatMessage.CLOSEST)
            .toList();
    for (Peer member : closest) {
      if (asked.size() < MAX_REQUESTS && asked.add(member.id())) {
        waiting++;
        context.ask(member, n -> new Find(n, target), Found.class, r -> responded(member, r));
      }
    }
    if (waiting == 0) {
      end(secondBest.map(Result::ok).orElseGet(this::failure));
    }
  }

  private Result<Location> failure() {
    boolean isOnlyMember = asked.isEmpty() && context.self().endpoint().isDialable();
    return asked.size() > failed.size() || isOnlyMember
        ? Result.failed(Failure.Kind.NOT_FOUND, "the ring has no running node with id " + target)
        : Result.failed(
            Failure.Kind.UNAVAILABLE, "cannot look up node " + target + ": " + lastError);
  }

  private void responded(Peer member, Result<Found> result) {
    waiting--;
    if (ended) {
      return;
    }
    if (result instanceof Result.Ok<Found> ok) {
      Found found = ok.value();
      learnt.addAll(found.closest());
      Optional<Location> hit =
          found
              .node()
              .filter(node -> node.id().equals(target))
              .map(node -> new Location(node, member, found.addresses()));
      if (hit.isPresent() && !avoided.equals(Optional.of(member.id()))) {
        end(Result.ok(hit.get()));
        return;
      }
      secondBest = secondBest.or(() -> hit);
    } else if (result instanceof Result.Failed<Found> error) {
      failed.add(member.id());
      lastError = error.failure().message();
    }
    advance();
  }

  private void end(Result<Location> result) {
    ended = true;
    done.accept(result);
  }
}
