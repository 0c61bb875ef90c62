package io.kringle.testing.example;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Role;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Message;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A whole replicated service: counts that survive the loss of a node, and never count twice. */
public final class TallyFeature implements Feature {
  static final CollectionKind KIND = new CollectionKind(200);

  /** The Java API. */
  public interface Tallies {
    CompletionStage<Count> call(String name, LeaderRequest<Count> request);
  }

  record Count(long value) implements Message {}

  record Add(long amount) implements LeaderRequest<Count> {}

  record Read() implements LeaderRequest<Count> {}

  record AwaitCount(long minimum) implements LeaderRequest<Count> {}

  record Clear() implements LeaderRequest<Count> {}

  /** The state of one tally at its leader. */
  record Tally(ServiceContext context) implements ServiceState {
    Count count() {
      return context.items().find(Count.class, "count").orElse(new Count(0));
    }

    @Override
    public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
      items.item("count");
    }

    Result<Count> add(Add request) {
      if (request.amount() <= 0 || request.amount() > Long.MAX_VALUE - count().value()) {
        return Result.failed(Failure.Kind.INVALID, "the amount is out of range");
      }
      Count sum = new Count(count().value() + request.amount());
      WriteBatch batch = context.items().batch();
      batch.put("count", sum);
      batch.markAddsData();
      Result<Count> result = context.items().change(batch, sum);
      context.wake("count");
      return result;
    }

    Result<Count> clear(Clear request) {
      WriteBatch batch = context.items().batch();
      batch.remove("count");
      return context.items().change(batch, count());
    }

    void await(AwaitCount request, OpenRequest<Count> open) {
      if (count().value() >= request.minimum()) {
        open.respond(count());
      } else {
        open.hold("count", () -> await(request, open));
      }
    }
  }

  record TallyLayer(ServiceClient client) implements Layer {}

  @Override
  public Layer layer(LayerContext context) {
    return new TallyLayer(
        ReplicatedService.of(KIND, Tally::new)
            .command(Add.class, Tally::add)
            .command(Clear.class, Tally::clear)
            .query(Read.class, (tally, read) -> Result.ok(tally.count()))
            .longPoll(AwaitCount.class, Tally::await)
            .start(context.services())
            .client());
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    CallQueue calls = context.calls();
    Tallies api =
        (name, request) ->
            calls.ask((stack, done) ->
                stack.layer(TallyLayer.class).client.call(KIND.collection(name), request, done));
    return () -> Map.of(Tallies.class, api);
  }

  @Override
  public void messages(Schema schema) {
    schema.addCarried(910, Count.class).addCarried(911, Add.class).addCarried(912, Read.class);
    schema.addCarried(913, AwaitCount.class).addCarried(914, Clear.class);
    schema.allowFromClients(Add.class, add -> Requirement.ring(Role.WRITE));
    schema.allowFromClients(Clear.class, clear -> Requirement.ring(Role.WRITE));
    schema.allowFromClients(Read.class, read -> Requirement.ring(Role.READ));
    schema.allowFromClients(AwaitCount.class, await -> Requirement.ring(Role.READ));
  }

  @Override
  public int order() {
    return 1_001;
  }
}
