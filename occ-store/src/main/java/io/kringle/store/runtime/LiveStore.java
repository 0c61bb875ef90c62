package io.kringle.store.runtime;

import static io.kringle.node.spi.admission.CallWindows.weighing;

import io.kringle.CommitResult;
import io.kringle.DeletedPage;
import io.kringle.KeyPage;
import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.NearCacheOptions;
import io.kringle.ScanOptions;
import io.kringle.StoreChange;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.StoreWatch;
import io.kringle.StoreWrite;
import io.kringle.Transaction;
import io.kringle.TypeToken;
import io.kringle.Update;
import io.kringle.UpdateResult;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.CallerContext;
import io.kringle.replication.Edit;
import io.kringle.replication.Effect;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Arc;
import io.kringle.store.BatchFailure;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.OneShotTransaction;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.protocol.UpdateOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Implements {@link KringleStore} by passing each call to the node's event loop.
 *
 * @param values selects a stack's store, or a cache in front of it
 * @param handlers runs watch listeners and the consumers of {@link #forEach}
 * @param updates runs update functions
 * @param transactions runs the functions of transactions, which block
 * @param token the fencing token of every write; 0: none
 * @param once see {@link GatewayStore#once}
 */
record LiveStore(
    CallQueue calls,
    StoreWatches watches,
    Function<ProtocolStack, KeyValues> values,
    Handlers handlers,
    Executor updates,
    Executor transactions,
    PayloadTypes types,
    long token,
    Optional<RequestKey> once)
    implements KringleStore.Cached {
  static final String UPDATES = "an update function";
  private static final int PAGE = 500;

  /**
   * One window, so that writes of different kinds to one key are sent in the order of the calls.
   */
  private static final Lane WRITES = Lane.of("write");

  private static final Lane GETS = Lane.ofReads("get");
  private static final Lane STALE_GETS = Lane.ofReads("get_stale");
  private static final Lane BATCH_GETS = Lane.ofReads("get_all");
  private static final Lane SCANS = Lane.ofReads("scan");

  @Override
  public KringleStore onLoop() {
    Handlers loop = handlers.onLoop();
    Executor onLoop = loop.concurrent(UPDATES);
    return new LiveStore(calls, watches, values, loop, onLoop, transactions, types, token, once);
  }

  @Override
  public LiveStore guardedBy(long newToken) {
    if (newToken < 1) {
      throw new IllegalArgumentException("a fencing token must be positive, was " + newToken);
    }
    return new LiveStore(
        calls, watches, values, handlers, updates, transactions, types, newToken, once);
  }

  @Override
  public KringleFuture<Void> raiseFence(String key, long newToken) {
    Write write = Write.of(Arguments.key(key), new Edit.RaiseFence());
    return calls
        .validating(() -> guardedBy(newToken).send("raise_fence", write))
        .onLoop()
        .thenAccept(outcome -> {});
  }

  @Override
  public KringleFuture<Void> removeFence(String key) {
    return send("remove_fence", Write.of(Arguments.key(key), new Edit.RemoveFence()))
        .onLoop()
        .thenAccept(outcome -> {});
  }

  LiveStore once(RequestKey key) {
    return new LiveStore(
        calls, watches, values, handlers, updates, transactions, types, token, Optional.of(key));
  }

  private Write stamped(Write write) {
    return write.guardedBy(token).once(once);
  }

  private KringleFuture<WriteOutcome> send(String operation, Write write) {
    return calls.ask(
        ApiOperation.of(operation, "", write.key()),
        WRITES.carrying(CallSizes.of(write)),
        ApiFailures::of,
        (stack, done) -> values.apply(stack).put(stamped(write), done));
  }

  @Override
  public KringleFuture<StoreEntry> get(String key) {
    Arguments.key(key);
    return CallQueue.harmless(
        calls
            .<KeyValues.Entry>ask(
                ApiOperation.of("get", "", key),
                GETS,
                ApiFailures::of,
                (stack, done) -> values.apply(stack).get(key, weighing(done, CallSizes::of)))
            .onLoop()
            .thenApply(KeyValues.Entry::toStoreEntry));
  }

  @Override
  public KringleFuture<StoreEntry> getStale(String key) {
    Arguments.key(key);
    return CallQueue.harmless(
        calls
            .<KeyValues.Entry>ask(
                ApiOperation.of("get_stale", "", key),
                STALE_GETS,
                ApiFailures::of,
                (stack, done) ->
                    StoreLayer.store(stack).getStale(key, weighing(done, CallSizes::of)))
            .onLoop()
            .thenApply(KeyValues.Entry::toStoreEntry));
  }

  @Override
  public KringleFuture<StorePage> scan(ScanOptions options) {
    return page(options, false);
  }

  @Override
  public KringleFuture<KeyPage> scanKeys(ScanOptions options) {
    return page(options, true)
        .onLoop()
        .thenApply(found ->
            new KeyPage(
                found.entries().stream().map(StoreEntry::key).toList(),
                found.next(),
                found.missing()));
  }

  /** Reads a page. A partial scan first finds out which ranges are unavailable. */
  private KringleFuture<StorePage> page(ScanOptions options, boolean keysOnly) {
    Objects.requireNonNull(options, "the options are null");
    return CallQueue.harmless(
        calls.ask(
            ApiOperation.of("scan"),
            SCANS,
            ApiFailures::of,
            (stack, done) -> {
              Consumer<List<Arc>> scan =
                  skipped ->
                      StoreLayer.store(stack)
                          .scan(options, keysOnly, skipped, weighing(done, CallSizes::of));
              if (options.partial()) {
                stack.unavailableRanges(options.after().isPresent(), scan);
              } else {
                scan.accept(List.of());
              }
            }));
  }

  @Override
  public KringleFuture<Long> count(String prefix) {
    Arguments.key(prefix);
    return CallQueue.harmless(
        calls.ask("count", (stack, done) -> StoreLayer.store(stack).count(prefix, done)));
  }

  @Override
  public KringleFuture<Long> deleteByPrefix(String prefix) {
    ScanOptions options = ScanOptions.prefix(prefix).withLimit(ScanOptions.MAX_LIMIT);
    return PrefixDeletion.start(this, calls, options, true)
        .onLoop()
        .thenApply(DeletedPage::deleted);
  }

  @Override
  public KringleFuture<DeletedPage> deletePage(ScanOptions options) {
    return options.partial()
        ? calls.failed(
            new KringleException(
                KringleException.Kind.INVALID, "a deletion cannot skip unavailable ranges"))
        : PrefixDeletion.start(this, calls, options, false);
  }

  @Override
  public KringleFuture<Long> forEach(String prefix, Consumer<StoreEntry> each) {
    Consumer<StoreEntry> action = CallerContext.capture().consumer(each);
    AtomicBoolean isCancelled = new AtomicBoolean();
    Consumer<StoreEntry> unlessCancelled =
        entry -> {
          if (isCancelled.get()) {
            throw new KringleException(KringleException.Kind.CLOSED, "the scan was cancelled");
          }
          action.accept(entry);
        };
    KringleFuture<Long> result = calls.expose(walk(Optional.empty(), prefix, unlessCancelled, 0));
    calls.whenCancelled(result, () -> isCancelled.set(true));
    return CallQueue.harmless(result);
  }

  private CompletionStage<Long> walk(
      Optional<String> after, String prefix, Consumer<StoreEntry> each, long before) {
    return scan(after, prefix, PAGE)
        .onLoop()
        .thenComposeAsync(
            page -> {
              page.entries().forEach(each);
              long met = before + page.entries().size();
              return page.next().isPresent()
                  ? walk(page.next(), prefix, each, met)
                  : CompletableFuture.completedFuture(met);
            },
            task -> handlers.run("a scan of all keys", task));
  }

  @Override
  public KringleFuture<List<KeyResult<StoreEntry>>> getAll(Collection<String> keys) {
    return getEach(keys).onLoop().thenApply(BatchFailure::requireNone);
  }

  @Override
  public KringleFuture<List<KeyResult<StoreEntry>>> getEach(Collection<String> keys) {
    List<String> asked = List.copyOf(keys);
    return CallQueue.harmless(
        calls
            .<List<Result<KeyValues.Entry>>>ask(
                ApiOperation.of("get_all"),
                BATCH_GETS,
                ApiFailures::of,
                (stack, done) ->
                    values.apply(stack).getAll(asked, weighing(done, CallSizes::ofEntries)))
            .onLoop()
            .thenApply(found ->
                IntStream.range(0, asked.size())
                    .mapToObj(
                        i -> result(asked.get(i), found.get(i), KeyValues.Entry::toStoreEntry))
                    .toList()));
  }

  @Override
  public KringleFuture<List<KeyResult<WriteResult>>> writeAll(List<StoreWrite> writes) {
    return writeEach(writes).onLoop().thenApply(BatchFailure::requireNone);
  }

  @Override
  public KringleFuture<List<KeyResult<WriteResult>>> writeEach(List<StoreWrite> writes) {
    return writeEach(writes, Arguments::copy);
  }

  /** The function copies the arrays, unless a serializer has just made them. */
  KringleFuture<List<KeyResult<WriteResult>>> writeEach(
      List<StoreWrite> writes, Function<byte[], Bytes> take) {
    return calls.validating(() -> {
      List<Write> asked = writes.stream().map(each -> stamped(write(each, take))).toList();
      return calls
          .<List<Result<WriteOutcome>>>ask(
              ApiOperation.of("write_all"),
              Lane.of("write_all").carrying(CallSizes.ofWrites(asked)),
              ApiFailures::of,
              (stack, done) -> values.apply(stack).writeAll(asked, done))
          .onLoop()
          .thenApply(outcomes ->
              IntStream.range(0, asked.size())
                  .mapToObj(i -> result(asked.get(i), outcomes.get(i)))
                  .toList());
    });
  }

  private static KeyResult<WriteResult> result(Write write, Result<WriteOutcome> outcome) {
    return result(write.key(), outcome, done -> result(done, write.value().isPresent()));
  }

  private static Write write(StoreWrite write, Function<byte[], Bytes> take) {
    return new Write(
        Arguments.key(write.key()),
        write.condition(),
        write.value().map(take),
        write.timeToLive(),
        write.contentType());
  }

  @Override
  public KringleFuture<WriteResult> delete(String key) {
    return delete(key, WriteCondition.PRESENT);
  }

  @Override
  public KringleFuture<WriteResult> deleteIfVersion(String key, long version) {
    return delete(key, WriteCondition.version(version));
  }

  @Override
  public KringleFuture<UpdateResult<StoreEntry>> update(
      String key, Function<Optional<byte[]>, Update<byte[]>> change) {
    Objects.requireNonNull(change, "the change is null");
    return updateEntry(key, current -> change.apply(current.value()).map(byte[]::clone));
  }

  KringleFuture<UpdateResult<StoreEntry>> updateEntry(
      String key, Function<StoreEntry, Update<byte[]>> change) {
    Arguments.key(key);
    UpdateFunction function =
        new UpdateFunction(
            CallerContext.capture().function(change),
            new FailureDetails(),
            Demand.deferred(),
            token > 0);
    UpdateOptions options = UpdateOptions.DEFAULT.guardedBy(token);
    KringleFuture<KeyValues.Updated> call =
        calls.ask(
            ApiOperation.of("update", "", key),
            UpdateFunction.lane(),
            function.details()::exception,
            function.demand(),
            (stack, done) ->
                values
                    .apply(stack)
                    .update(
                        key,
                        function.on(updates, calls, stack, done),
                        options,
                        weighing(done, updated -> CallSizes.of(updated.entry()))));
    return call.onLoop()
        .thenApply(
            updated -> new UpdateResult<>(updated.written(), updated.entry().toStoreEntry()));
  }

  @Override
  public <T> KringleFuture<T> transactAndGet(Function<Transaction, T> function) {
    TransactionFunction<T> runs =
        new TransactionFunction<>(CallerContext.capture().function(function), calls, token);
    return calls.validating(() -> {
      TransactionFunction.checkNotNested(calls);
      KringleFuture<TransactionBody.Committed<T>> call =
          calls.ask(
              ApiOperation.of("transact"),
              Lane.of("transact"),
              runs::exception,
              runs.demand(),
              (stack, done) ->
                  values.apply(stack).transact(runs.on(transactions, stack, done), done));
      return call.onLoop().thenApply(TransactionBody.Committed::result);
    });
  }

  @Override
  public KringleFuture<CommitResult> commit(
      Map<String, WriteCondition> conditions, List<StoreWrite> writes, List<String> reads) {
    return commit(conditions, writes, reads, List.of());
  }

  KringleFuture<CommitResult> commit(
      Map<String, WriteCondition> conditions,
      List<StoreWrite> writes,
      List<String> reads,
      List<Effect> effects) {
    return calls.validating(() -> {
      List<Write> guarded =
          writes.stream().map(each -> stamped(write(each, Arguments::copy))).toList();
      OneShotTransaction body = new OneShotTransaction(conditions, guarded, reads, effects, once);
      Optional<Failure> violation = body.violation();
      if (violation.isPresent()) {
        return calls.failed(ApiFailures.of(violation.get()));
      }
      KringleFuture<CommitResult> call =
          calls.ask(
              ApiOperation.of("commit"),
              Lane.of("commit")
                  .carrying(
                      CallSizes.ofWrites(guarded)
                          + effects.stream().mapToLong(Effect::bytes).sum()),
              ApiFailures::of,
              (stack, done) -> body.commit(values.apply(stack), done));
      return writes.isEmpty() && effects.isEmpty() ? CallQueue.harmless(call) : call;
    });
  }

  @Override
  public KringleFuture<Long> increment(String key, long delta) {
    return add(key, delta, Optional.empty());
  }

  @Override
  public KringleFuture<Long> increment(String key, long delta, Duration timeToLive) {
    Objects.requireNonNull(timeToLive, "the time to live is null");
    return add(key, delta, Optional.of(timeToLive));
  }

  private KringleFuture<Long> add(String key, long delta, Optional<Duration> timeToLive) {
    Write write = stamped(Write.increment(Arguments.key(key), delta, timeToLive));
    return calls.ask(
        ApiOperation.of("increment", "", key),
        WRITES,
        ApiFailures::of,
        (stack, done) -> {
          KeyValues store = values.apply(stack);
          store.put(write, result -> done.accept(result.then(outcome -> sum(key, delta, outcome))));
        });
  }

  private static Result<Long> sum(String key, long delta, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Incremented sum) {
      return Result.ok(sum.value());
    }
    String refusal = "cannot increment " + Names.abbreviate(key) + ": ";
    return outcome instanceof WriteOutcome.Overflow overflow
        ? Result.failed(
            Failure.Kind.OVERFLOW,
            refusal + overflow.value() + " + " + delta + " does not fit 64 bits")
        : Result.failed(
            Failure.Kind.NOT_A_NUMBER,
            refusal + "its value is not a 64-bit decimal integer; put one, or delete the key");
  }

  @Override
  public KringleFuture<WriteResult> setExpiry(
      String key, WriteCondition condition, Optional<Duration> timeToLive) {
    Write write =
        Write.expiry(
            Arguments.key(key),
            Objects.requireNonNull(condition, "the condition is null"),
            Objects.requireNonNull(timeToLive, "the time to live is null"));
    return send("set_expiry", write).onLoop().thenApply(outcome -> result(outcome, true));
  }

  @Override
  public <V> KringleMap<V> map(String name, Class<V> type) {
    return new LiveMap<>(this, name, types.of(type));
  }

  @Override
  public <V> KringleMap<V> map(String name, TypeToken<V> type) {
    return new LiveMap<>(this, name, types.of(type));
  }

  @Override
  public KringleFuture<StoreWatch> watch(String key, Consumer<StoreChange> listener) {
    return watches.openEach(WatchTarget.key(Arguments.key(key)), listener, handlers);
  }

  @Override
  public KringleFuture<StoreWatch> watchPrefix(String prefix, Consumer<StoreChange> listener) {
    return watches.openEach(WatchTarget.prefix(Arguments.key(prefix)), listener, handlers);
  }

  @Override
  public KringleFuture<StoreWatch> watch(
      String what, boolean isPrefix, Function<List<StoreChange>, CompletionStage<?>> listener) {
    Arguments.key(what);
    Objects.requireNonNull(listener, "the listener is null");
    return watches.open(
        isPrefix ? WatchTarget.prefix(what) : WatchTarget.key(what), listener, handlers);
  }

  @Override
  public LiveStore nearCache(NearCacheOptions options) {
    NearCacheProvider cache = new NearCacheProvider(options);
    return new LiveStore(
        calls, watches, cache, handlers, updates, transactions, types, token, once);
  }

  @Override
  public void close() {
    if (values instanceof NearCacheProvider cache) {
      cache.close(calls);
    }
  }

  @Override
  public KringleFuture<WriteResult> put(
      String key,
      byte[] value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Optional<String> contentType) {
    return put(key, Arguments.copy(value), condition, timeToLive, contentType);
  }

  KringleFuture<WriteResult> put(
      String key,
      Bytes value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Optional<String> contentType) {
    return calls.validating(() -> {
      Write write =
          new Write(Arguments.key(key), condition, Optional.of(value), timeToLive, contentType);
      return send("put", write).onLoop().thenApply(outcome -> result(outcome, true));
    });
  }

  /** Puts at a version, and keeps the record's expiry. */
  KringleFuture<WriteResult> replace(
      String key, long version, byte[] value, Optional<String> contentType) {
    return calls.validating(() -> {
      Write write =
          new Write(
              Arguments.key(key),
              WriteCondition.version(version),
              Optional.of(Arguments.copy(value)),
              Optional.empty(),
              contentType,
              Optional.of(new Edit.KeepExpiry()),
              0);
      return send("put", write).onLoop().thenApply(outcome -> result(outcome, true));
    });
  }

  private KringleFuture<WriteResult> delete(String key, WriteCondition condition) {
    return send("delete", new Write(Arguments.key(key), condition, Optional.empty()))
        .onLoop()
        .thenApply(outcome -> result(outcome, false));
  }

  private static <T, R> KeyResult<R> result(String key, Result<T> result, Function<T, R> meaning) {
    return result.fold(
        value -> new KeyResult<>(key, Optional.of(meaning.apply(value)), Optional.empty()),
        failure -> new KeyResult<R>(key, Optional.empty(), Optional.of(ApiFailures.of(failure))));
  }

  private static WriteResult result(WriteOutcome outcome, boolean presentThen) {
    if (outcome instanceof WriteOutcome.Conflict conflict) {
      return new WriteResult(false, conflict.version(), conflict.present(), false);
    }
    WriteOutcome.Written written = (WriteOutcome.Written) outcome;
    return new WriteResult(true, written.version(), presentThen, presentThen && written.created());
  }
}
