package io.kringle.node.process;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.Identity;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.placement.EvenIds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Obtains the id of a new member from its ring. An instance of the node asks under a provisional
 * id, and is replaced by an instance with the assigned id.
 *
 * <p>The node first asks before the application sees it, so that the id is final in {@code
 * beforeJoin}. If the seeds are not ready then, it asks again as part of joining. The supervisor's
 * thread and the event loop use this object in turn.
 */
final class IdAssignment {
  private final NodeConfig config;

  /** The founder's rank among the sorted seeds; negative if this node is no founder. */
  private final int rank;

  private final int seedCount;

  /** Whether the ring has replied, or the node has joined, or its id is fixed. */
  private volatile boolean isSettled;

  /** Whether a ring has assigned the id. That ring exists, so the node must not create another. */
  private volatile boolean isAssigned;

  /** The id of the next instance, if the present one has another. */
  private volatile Optional<Id> pending = Optional.empty();

  /** Replaces the id from the key, for a node without a data directory. */
  private Optional<Id> adopted = Optional.empty();

  IdAssignment(NodeConfig config) {
    this.config = config;
    List<String> seeds =
        config.seeds().stream().map(Endpoint::toString).distinct().sorted().toList();
    rank =
        config.expect() > 0
            ? seeds.indexOf(config.advertise().orElse(config.listen()).toString())
            : -1;
    seedCount = seeds.size();
  }

  /** Returns the identity of the next instance, and stores a changed id. */
  Identity apply(Identity stored, Optional<DataDirectory> data, boolean isAssignable) {
    isSettled |= !isAssignable || stored.ringId().isPresent() || config.seeds().isEmpty();
    if (stored.ringId().isPresent()) {
      return stored;
    }
    if (!isSettled && rank >= 0 && data.filter(DataDirectory::holdsRecords).isEmpty()) {
      pending = Optional.of(EvenIds.founder(rank, seedCount, stored.id()));
    }
    if (data.isPresent()) {
      pending.ifPresent(data.get()::assignId);
    } else {
      adopted = pending.or(() -> adopted);
    }
    Id id = pending.or(() -> adopted).orElse(stored.id());
    pending = Optional.empty();
    return new Identity(id, stored.incarnation(), stored.ringId());
  }

  /** Asks the seeds once, and returns whether the instance must be replaced. Blocks. */
  boolean requestEarly(ProcessNode instance) {
    // A node that crashed during its first join may have replicas, but no stored ring id.
    isSettled = isSettled || instance.hasReplicas();
    if (!isSettled && rank < 0) {
      CompletableFuture<Result<Id>> reply = new CompletableFuture<>();
      instance
          .mailbox()
          .tell(stack -> ((Ring) stack.ring()).requestIdOnce(config.seeds(), reply::complete));
      // The request ends by itself, unless a step throws. The supervisor reports that.
      Result<Id> result =
          reply
              .completeOnTimeout(
                  Result.failed(Failure.Kind.TIMEOUT, "no result"), 1, TimeUnit.MINUTES)
              .join();
      if (result instanceof Result.Ok<Id> ok) {
        settle(instance.self().id(), ok.value());
      }
    }
    return isPending();
  }

  /** Puts the request for an id before a join, which fails if the instance must be replaced. */
  BiConsumer<ProtocolStack, Consumer<Result<Id>>> before(
      BiConsumer<ProtocolStack, Consumer<Result<Id>>> join) {
    if (isAssigned) {
      return (stack, done) -> stack.lifecycle().join(config.seeds(), done);
    } else if (isSettled) {
      return join;
    }
    return (stack, done) -> {
      Consumer<Id> assigned =
          id -> {
            settle(stack.ring().self().id(), id);
            if (isPending()) {
              done.accept(
                  Result.failed(Failure.Kind.REFUSED, "the ring has assigned the id " + id));
            } else {
              join.accept(stack, done);
            }
          };
      ((Ring) stack.ring())
          .requestId(config.seeds(), config.expect(), result -> result.proceed(done, assigned));
    };
  }

  private void settle(Id present, Id assigned) {
    pending = Optional.of(assigned).filter(id -> !id.equals(present));
    isAssigned = pending.isPresent();
    isSettled = true;
  }

  /** Whether the node has been assigned an id that its present instance does not have. */
  boolean isPending() {
    return pending.isPresent();
  }

  /** Keeps the present id, because the node is in a ring. */
  void end() {
    isAssigned = false;
    isSettled = true;
  }
}
