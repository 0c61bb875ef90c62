package io.kringle.store.runtime;

import static io.kringle.node.spi.admission.CallWindows.weighing;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.KringleFuture;
import io.kringle.MismatchPage;
import io.kringle.StorePage;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.replication.IndexDefinition;
import io.kringle.store.protocol.StoreIndexes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes the calls for the secondary indexes of a map to the node's event loop. */
record LiveIndexes(CallQueue calls, String map) {
  private static final Lane QUERIES = Lane.ofReads("query");
  private static final String MANAGE = "index_manage";

  KringleFuture<Boolean> declare(String name, List<IndexField> fields) {
    return calls.validating(() -> {
      IndexDefinition index = new IndexDefinition(map, name, fields);
      return ask(MANAGE, (indexes, done) -> indexes.declare(index, done));
    });
  }

  KringleFuture<Boolean> drop(String name) {
    Objects.requireNonNull(name, "the name is null");
    return ask(MANAGE, (indexes, done) -> indexes.drop(map, name, done));
  }

  KringleFuture<List<IndexStatus>> list() {
    return CallQueue.harmless(ask(MANAGE, (indexes, done) -> indexes.list(map, done)));
  }

  KringleFuture<StorePage> query(IndexQuery query) {
    Objects.requireNonNull(query, "the query is null");
    return CallQueue.harmless(
        calls.ask(
            ApiOperation.of("query"),
            QUERIES,
            ApiFailures::of,
            (stack, done) ->
                StoreLayer.store(stack)
                    .indexes()
                    .query(map, query, weighing(done, CallSizes::of))));
  }

  KringleFuture<Long> count(IndexQuery query) {
    Objects.requireNonNull(query, "the query is null");
    return CallQueue.harmless(ask("count", (indexes, done) -> indexes.count(map, query, done)));
  }

  KringleFuture<MismatchPage> mismatches(String name, Optional<String> after) {
    Objects.requireNonNull(name, "the name is null");
    Objects.requireNonNull(after, "the cursor is null");
    return CallQueue.harmless(
        ask(MANAGE, (indexes, done) -> indexes.mismatches(map, name, after, done)));
  }

  private <T> KringleFuture<T> ask(
      String operation, BiConsumer<StoreIndexes, Consumer<Result<T>>> call) {
    return calls.ask(
        operation, (stack, done) -> call.accept(StoreLayer.store(stack).indexes(), done));
  }
}
