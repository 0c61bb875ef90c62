package io.kringle.store.protocol;

import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.MismatchPage;
import io.kringle.StorePage;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.Indexes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The store's operations on {@link Indexes}, with its timeout and its {@link FormatCheck}. */
public record StoreIndexes(Indexes indexes, Async<Boolean> format, Duration timeout) {
  public void declare(IndexDefinition index, Consumer<Result<Boolean>> done) {
    format.start(result -> result.proceed(done, _ -> indexes.declare(index, timeout, done)));
  }

  public void drop(String map, String name, Consumer<Result<Boolean>> done) {
    indexes.drop(map, name, timeout, done);
  }

  public void list(String map, Consumer<Result<List<IndexStatus>>> done) {
    indexes.list(map, timeout, done);
  }

  public void query(String map, IndexQuery query, Consumer<Result<StorePage>> done) {
    indexes.query(
        map,
        query,
        timeout,
        read ->
            done.accept(read.map(found -> Store.page(found, UnaryOperator.identity(), List.of()))));
  }

  public void count(String map, IndexQuery query, Consumer<Result<Long>> done) {
    indexes.count(map, query, timeout, done);
  }

  public void mismatches(
      String map, String name, Optional<String> after, Consumer<Result<MismatchPage>> done) {
    indexes.mismatches(map, name, after, timeout, done);
  }
}
