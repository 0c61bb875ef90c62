package io.kringle.workloads.transactions;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Posting;
import io.kringle.replication.Write;
import io.kringle.replication.records.RecordMessage.WriteAll;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.transactions.TransactionMessage.WriteAtomically;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.ForwardingStorage;
import io.kringle.workloads.SeedSearch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulation of orders finds bugs in effects and indexes. */
@Tag("long")
class PlantedOrderBugsTest {
  @Test
  void detectsEffectsThatACommitLacks() {
    assertFound("its messages at|out of commit order", () -> new Postings(_ -> List.of()));
  }

  @Test
  void detectsEffectsThatOvertakeWithoutMarkers() {
    assertFound(
        "out of commit order",
        () ->
            new Postings(all ->
                all.stream()
                    .filter(each -> !each.isMarker())
                    .map(each ->
                        new Posting(each.transaction(), 0, each.to(), List.of(), each.effects()))
                    .toList()));
  }

  @Test
  void detectsEntriesThatAQueryMisses() {
    assertFound(
        "returns the unchanged record",
        () ->
            new WorldFilter() {
              @Override
              public World around(Peer self, World world, Supplier<Inbound> node) {
                return world;
              }

              @Override
              public ArcStorage around(ArcStorage storage) {
                return new ForwardingStorage(storage) {
                  @Override
                  public void index(KeyRange range, IndexVisitor visitor) {
                    super.index(
                        range,
                        (key, until) ->
                            (range.isDescending() && key.endsWith("/7"))
                                || visitor.visit(key, until));
                  }
                };
              }
            });
  }

  private static void assertFound(String symptom, Supplier<WorldFilter> bug) {
    SeedSearch.assertFound(
        symptom,
        1,
        seed -> violation(seed, bug.get()).filter(Pattern.compile(symptom).asPredicate()),
        seed -> violation(seed, WorldFilter.NONE));
  }

  /** Most callers run on client nodes, because only their requests can be changed. */
  private static Optional<String> violation(long seed, WorldFilter filter) {
    RunConfig config =
        RunConfig.of(seed, Set.of())
            .with(WorkloadOption.NODES, 3)
            .with(WorkloadOption.CLIENT_NODES, 6)
            .with(WorkloadOption.SECONDS, 12)
            .with(filter);
    return OrdersDriver.WORKLOAD.run(config).violation();
  }

  /** Changes the postings of each write. */
  private static final class Postings extends Tampering {
    private final UnaryOperator<List<Posting>> change;

    Postings(UnaryOperator<List<Posting>> change) {
      this.change = change;
    }

    private Write changed(Write write) {
      return write.posting(change.apply(write.postings()));
    }

    private WriteRequest changed(WriteRequest it) {
      return new WriteRequest(
          it.op(),
          changed(it.write()),
          it.born(),
          it.endedBefore(),
          it.update(),
          it.token(),
          it.turn());
    }

    @Override
    void onRequest(Request request) {
      request.sendInstead(
          switch (request.message) {
            case WriteAtomically(var first, var others, var reads) ->
                new WriteAtomically(
                    changed(first), others.stream().map(this::changed).toList(), reads);
            case WriteAll(var writes) -> new WriteAll(writes.stream().map(this::changed).toList());
            case WriteRequest alone -> changed(alone);
            default -> request.message;
          },
          reply -> reply);
    }
  }
}
