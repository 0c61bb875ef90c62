package io.kringle.node.entry;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.RingListener;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides whether a starting node joins an existing ring or creates a new one, and does so. No
 * other code decides to found a ring.
 *
 * <p>Invariant: a node founds a ring only if its process knows of none that may still exist.
 */
public final class RingEntry {
  private final NodeConfig config;
  private final List<Endpoint> seeds;
  private final RingMemory memory;
  private final Optional<Id> resumed;
  private final boolean isNewAddress;

  /**
   * Prepares the entry, before the instance starts.
   *
   * @param keepsRecords whether the records of earlier instances are still there
   * @param isNewAddress whether no ring can know the node's address, as the system has chosen it
   */
  public RingEntry(
      NodeConfig config,
      List<Endpoint> seeds,
      RingMemory memory,
      boolean keepsRecords,
      boolean isNewAddress) {
    this.config = config;
    this.seeds = Stream.concat(seeds.stream(), memory.claimant().stream()).distinct().toList();
    this.memory = memory;
    this.isNewAddress = isNewAddress;
    resumed = memory.ringToResume(keepsRecords);
  }

  /** Returns the ring that the instance returns to; empty if it joins or founds one. */
  public Optional<Id> resumed() {
    return resumed;
  }

  /**
   * Enters the ring, in a step of the node.
   *
   * @param beforeJoin may put another step, such as the request for an id, before a member's first
   *     join
   * @param done receives the ring id
   */
  public void enter(
      ProtocolStack stack,
      UnaryOperator<BiConsumer<ProtocolStack, Consumer<Result<Id>>>> beforeJoin,
      Consumer<Result<Id>> done) {
    Consumer<Result<Id>> remember =
        result -> {
          if (result instanceof Result.Ok<Id> ok) {
            memory.entered(ok.value());
          }
          done.accept(result);
        };
    if (resumed.isPresent()) {
      stack.lifecycle().resume(resumed.get(), seeds, remember);
    } else if (stack.ring().self().isClient()) {
      join(stack, remember);
    } else if (seeds.isEmpty()) {
      foundAlone(stack, remember);
    } else if (config.expect() > 0) {
      beforeJoin.apply(this::foundWithSeeds).accept(stack, remember);
    } else {
      beforeJoin
          .apply(this::join)
          .accept(
              stack, config.mayStartRing() ? result -> orFound(stack, result, remember) : remember);
    }
  }

  /**
   * Runs a task if a client starts although it has found no ring ({@code kringle.ring.optional}).
   * Its {@linkplain #enter entry} ends only once it finds one.
   */
  public static void onStartWithoutRing(ProtocolStack stack, Runnable task) {
    stack
        .ring()
        .listen(
            new RingListener() {
              @Override
              public void joined() {
                if (stack.ringId().isEmpty()) {
                  task.run();
                }
              }
            });
  }

  private void join(ProtocolStack stack, Consumer<Result<Id>> done) {
    stack.lifecycle().join(seeds, done);
  }

  private void foundWithSeeds(ProtocolStack stack, Consumer<Result<Id>> done) {
    stack.lifecycle().found(stack.drawId(), seeds, config.expect(), done);
  }

  /** An earlier process at this address may have been in a ring, whose members then call. */
  private void foundAlone(ProtocolStack stack, Consumer<Result<Id>> done) {
    if (isNewAddress) {
      stack.lifecycle().create(stack.drawId(), seeds, done);
    } else {
      stack.lifecycle().found(stack.drawId(), List.of(stack.ring().self().endpoint()), 1, done);
    }
  }

  /** Founds a ring if no seed has responded, but not beside a ring that has refused this node. */
  private void orFound(ProtocolStack stack, Result<Id> joined, Consumer<Result<Id>> done) {
    if (!(joined instanceof Result.Failed<Id> failed)) {
      done.accept(joined);
    } else if (failed.failure().kind() == Failure.Kind.INVALID) {
      // The node is its only seed.
      foundAlone(stack, done);
    } else if (failed.failure().kind() == Failure.Kind.UNAVAILABLE) {
      stack.lifecycle().create(stack.drawId(), seeds, done);
    } else {
      done.accept(joined);
    }
  }
}
