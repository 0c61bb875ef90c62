package io.kringle.blobs.runtime;

import io.kringle.BlobDelivery;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobPage;
import io.kringle.BlobProgress;
import io.kringle.BlobStatus;
import io.kringle.KringleBlobs;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.BlobsLayer;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.blobs.runtime.net.BlobEngine;
import io.kringle.blobs.runtime.net.BlobTracker;
import io.kringle.common.Async;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.ring.Peer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Implements {@link KringleBlobs}. An operation asks the {@link BlobsLayer} about the blob, and
 * lets the {@link BlobEngine} move its bytes.
 */
final class LiveBlobs implements KringleBlobs, BlobRoom, BlobTracker, FeatureRuntime {
  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private static final String GET = "blob_get";
  private static final String MANAGE = "blob_manage";
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);

  private final NodeContext context;
  private final TransferWindows transfers;
  private final LivePuts puts;
  final CallQueue calls;

  /** Empty on a simulated node, which has neither files nor sockets. */
  private volatile Optional<BlobEngine> installed = Optional.empty();

  /** A blob's description with its verified manifest. */
  private record Located(BlobInfo info, Manifest manifest) {}

  LiveBlobs(NodeContext context) {
    this.context = context;
    calls = context.calls();
    transfers =
        new TransferWindows(calls, context.settings().get(BlobsConfig.class).stallTimeout());
    puts = new LivePuts(context, transfers, this::reportCopies);
  }

  /** Sets the engine. Called at most once, before the node's first step. */
  void use(BlobEngine engine) {
    installed = Optional.of(engine);
  }

  @Override
  public KringleFuture<BlobInfo> put(Path file, BlobOptions options) {
    Objects.requireNonNull(file, "the file is null");
    return put(options, engine -> engine.ingest(file));
  }

  @Override
  public KringleFuture<BlobInfo> put(InputStream content, BlobOptions options) {
    Objects.requireNonNull(content, "the stream is null");
    // The engine closes the stream, unless the put fails before the engine gets it. Either close
    // is the application's code.
    AtomicBoolean isTaken = new AtomicBoolean();
    KringleFuture<BlobInfo> result =
        put(
            options,
            engine -> {
              isTaken.set(true);
              return calls
                  .composeOffLoop(CompletableFuture.completedFuture(content), engine::ingest)
                  .onLoop();
            });
    // A cancellation would skip the function of exceptionallyCompose, but not that of handle.
    return result
        .onLoop()
        .handle((info, failure) ->
            failure == null || isTaken.get()
                ? result
                : calls.composeOffLoop(
                    CompletableFuture.completedFuture(content), unread -> close(unread, failure)))
        .onLoop()
        .thenCompose(outcome -> outcome);
  }

  private static CompletionStage<BlobInfo> close(InputStream unread, Throwable failure) {
    try {
      unread.close();
    } catch (IOException ignored) {
      // The result already has the reason for which the put has failed.
    }
    return CompletableFuture.failedFuture(failure);
  }

  private KringleFuture<BlobInfo> put(
      BlobOptions options, Function<BlobEngine, CompletionStage<BlobEngine.Upload>> ingest) {
    return run(LivePuts.NAME, engine -> puts.run(engine, options, ingest));
  }

  @Override
  public CompletionStage<Long> room() {
    return installed.orElseThrow().room();
  }

  @Override
  public void reportCopies() {
    var _ =
        calls.read(stack -> {
          stack.layer(BlobsLayer.class).reportChanges();
          return true;
        });
  }

  @Override
  public KringleFuture<BlobInfo> get(String blob, Path target, Consumer<BlobProgress> progress) {
    Objects.requireNonNull(target, "the target is null");
    Objects.requireNonNull(progress, "the progress listener is null");
    return run(
        GET,
        engine ->
            download(
                engine,
                blob,
                found ->
                    engine
                        .copyTo(found.manifest, target, throttle(progress, found.info.length()))
                        .thenApply(copied -> found.info)));
  }

  /** Skips an update that comes too soon or while the listener is busy, unless it is the last. */
  private LongConsumer throttle(Consumer<BlobProgress> listener, long length) {
    Executor inOrder = context.handlers().inOrder("the progress listener of a blob");
    KringleClock clock = context.loopClock();
    AtomicLong lastNanos = new AtomicLong(clock.nanos() - PROGRESS_INTERVAL_NANOS);
    AtomicBoolean isBusy = new AtomicBoolean();
    return bytes -> {
      boolean isDue = clock.nanos() - lastNanos.get() >= PROGRESS_INTERVAL_NANOS;
      if (bytes == length || (isDue && !isBusy.getAndSet(true))) {
        lastNanos.set(clock.nanos());
        inOrder.execute(() -> {
          isBusy.set(false);
          listener.accept(new BlobProgress(bytes, length));
        });
      }
    };
  }

  @Override
  public KringleFuture<InputStream> read(String blob, long offset, long length) {
    KringleFuture<InputStream> opening =
        run(
            GET,
            engine -> {
              Ranges.notNegative("the offset", offset);
              Ranges.notNegative("the length", length);
              return download(
                  engine,
                  blob,
                  found -> {
                    long left = found.manifest.length() - offset;
                    if (left < 0) {
                      throw new KringleException(
                          KringleException.Kind.INVALID,
                          "the offset %d is beyond the blob's length of %d bytes"
                              .formatted(offset, found.manifest.length()));
                    }
                    return engine.read(found.manifest, offset, Math.min(length, left));
                  });
            });
    return calls.own(CallQueue.harmless(opening), LiveBlobs::discard);
  }

  private static void discard(InputStream unwanted) {
    try {
      unwanted.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public KringleFuture<List<BlobDelivery>> distribute(String blob) {
    return distribute(blob, member -> true);
  }

  @Override
  public KringleFuture<List<BlobDelivery>> distribute(String blob, String tag) {
    Objects.requireNonNull(tag, "the tag is null");
    return distribute(blob, member -> member.tags().contains(tag) || hasUnknownTags(member));
  }

  private static boolean hasUnknownTags(RingMember member) {
    return !member.state().isServing() && member.version().equals(RingMember.UNKNOWN_VERSION);
  }

  private KringleFuture<List<BlobDelivery>> distribute(String blob, Predicate<RingMember> filter) {
    return info(blob)
        .onLoop()
        .thenCompose(info ->
            calls
                .<MemberList>ask((stack, done) -> stack.listMembers(Role.WRITE, LIST_TIMEOUT, done))
                .onLoop()
                .thenCompose(list -> distribute(new BlobId(info.id()), list, filter)));
  }

  private KringleFuture<List<BlobDelivery>> distribute(
      BlobId id, MemberList list, Predicate<RingMember> filter) {
    if (list.partial()) {
      throw new KringleException(
          KringleException.Kind.UNAVAILABLE,
          "not all nodes of the ring could be listed: retry, or see 'kringle status'");
    }
    List<RingMember> members = list.members().stream().filter(filter).toList();
    return ask(Lane.NONE, layer -> layer.remote().distribute(id, members));
  }

  @Override
  public KringleFuture<BlobInfo> info(String blob) {
    return run(MANAGE, engine -> lookup(blob));
  }

  @Override
  public KringleFuture<BlobStatus> stat(String blob) {
    return CallQueue.harmless(run(MANAGE, engine -> ask(blob, layer -> layer.remote().stat(blob))));
  }

  @Override
  public KringleFuture<BlobPage> list(String cursor, int limit) {
    return CallQueue.harmless(
        run(
            MANAGE,
            engine -> {
              if (!cursor.isEmpty() && !BlobId.isValid(cursor)) {
                throw new IllegalArgumentException("the cursor is not that of a page of blobs");
              }
              Optional<BlobId> after = Optional.of(cursor).filter(BlobId::isValid).map(BlobId::new);
              Ranges.within("the page size", limit, 1, MAX_PAGE_SIZE);
              return ask(layer -> layer.catalog().list(after, limit));
            }));
  }

  @Override
  public KringleFuture<Void> pin(String blob) {
    return run(
        MANAGE,
        engine -> download(engine, blob, found -> engine.fetch(found.manifest, Purpose.PINNED)));
  }

  @Override
  public KringleFuture<Void> unpin(String blob) {
    return run(
        MANAGE,
        engine ->
            lookup(blob)
                .onLoop()
                .thenCompose(info -> engine.release(new BlobId(info.id()), Purpose.PINNED)));
  }

  @Override
  public KringleFuture<Boolean> delete(String blob) {
    return run(MANAGE, engine -> ask(blob, layer -> layer.delete(blob)));
  }

  @Override
  public KringleFuture<Optional<String>> resolve(String name) {
    return CallQueue.harmless(
        run(
            MANAGE,
            engine ->
                lookup(CatalogItem.checkName(name))
                    .onLoop()
                    .thenApply(info -> Optional.of(info.id()))
                    .onLoop()
                    .exceptionallyCompose(thrown ->
                        ApiFailures.of(thrown).kind() == KringleException.Kind.NOT_FOUND
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : CompletableFuture.failedFuture(thrown))));
  }

  @Override
  public KringleFuture<Boolean> compareAndSetName(
      String name, Optional<String> expected, Optional<String> id) {
    return run(
        MANAGE,
        engine -> {
          CatalogItem.checkName(name);
          Optional<BlobId> before = expected.map(BlobId::new);
          Optional<BlobId> after = id.map(BlobId::new);
          return ask(layer -> layer.catalog().moveName(name, before, after));
        });
  }

  @Override
  public CompletionStage<List<Peer>> announce(BlobId id, boolean isComplete) {
    return ask(Lane.NONE, layer -> layer.tracker().announce(id, isComplete));
  }

  @Override
  public CompletionStage<Boolean> permitReading(Grant grant, BlobId id) {
    return ask(Lane.NONE, layer -> layer.permitReading(grant, id));
  }

  /** Runs a request about a blob, after checking the form of its id or name. */
  private <T> KringleFuture<T> ask(String blob, Function<BlobsLayer, Async<T>> request) {
    check(blob);
    return ask(request);
  }

  private static void check(String blob) {
    if (!BlobId.isValid(blob)) {
      CatalogItem.checkName(blob);
    }
  }

  private <T> KringleFuture<T> download(
      BlobEngine engine, String blob, Function<Located, CompletionStage<T>> transfer) {
    check(blob);
    return transfers.run(GET, () -> locate(engine, blob).thenCompose(transfer));
  }

  private KringleFuture<BlobInfo> lookup(String blob) {
    return CallQueue.harmless(
        ask(blob, layer -> layer.catalog().lookup(blob))
            .onLoop()
            .thenApply(found -> {
              if (BlobId.isValid(blob) && !found.entry().id().hex().equals(blob)) {
                throw new KringleException(
                    KringleException.Kind.CORRUPT,
                    "the catalog described another blob than " + blob);
              }
              return found.toInfo();
            }));
  }

  /** Asks the catalog even about a local copy, which may belong to a deleted blob. */
  private CompletionStage<Located> locate(BlobEngine engine, String blob) {
    return lookup(blob)
        .onLoop()
        .thenCompose(info -> {
          BlobId id = new BlobId(info.id());
          return engine
              .find(id)
              .thenCompose(local ->
                  local
                          .filter(copy -> copy.isComplete() || !copy.manifest().canBeInline())
                          .isPresent()
                      ? CompletableFuture.completedFuture(local.get().manifest())
                      : ask(layer -> layer.catalog().manifest(id)))
              .thenApply(manifest -> new Located(info, manifest));
        });
  }

  private <T> KringleFuture<T> ask(Function<BlobsLayer, Async<T>> request) {
    return ask(Lane.of(MANAGE), request);
  }

  /** Requests that wait for a transfer, or that a transfer waits for, have no window. */
  private <T> KringleFuture<T> ask(Lane lane, Function<BlobsLayer, Async<T>> request) {
    return calls.ask(
        lane, (stack, done) -> request.apply(stack.layer(BlobsLayer.class)).start(done));
  }

  /** Runs and times an operation of the API. */
  private <T> KringleFuture<T> run(
      String name, Function<BlobEngine, CompletionStage<T>> operation) {
    if (installed.isEmpty()) {
      return calls.failed(
          new KringleException(
              KringleException.Kind.REFUSED,
              "a simulated ring does not support blobs; test them on embedded nodes"));
    }
    return calls.validating(() -> {
      long begun = calls.nanos();
      return calls
          .tracing()
          .observe(
              ApiOperation.of(name), () -> calls.expose(operation.apply(installed.orElseThrow())))
          .onLoop()
          .whenComplete((value, failure) -> record(name, Optional.ofNullable(failure), begun));
    });
  }

  private void record(String name, Optional<Throwable> failure, long begun) {
    Optional<KringleException.Kind> kind = failure.map(thrown -> ApiFailures.of(thrown).kind());
    calls.timers().record(ApiOperation.of(name), kind, calls.nanos() - begun);
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleBlobs.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    if (installed.isPresent()) {
      Executor steps = task -> calls.enter(stack, task);
      stack.layer(BlobsLayer.class).attach(new EngineStore(installed.get(), steps));
      // A node that ends by a failure does not close its features.
      var _ = context.node().ended().whenComplete((ended, failure) -> close());
    }
  }

  @Override
  public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
    installed.ifPresent(present -> present.metrics(metrics));
  }

  @Override
  public void close() {
    installed.ifPresent(BlobEngine::close);
  }
}
