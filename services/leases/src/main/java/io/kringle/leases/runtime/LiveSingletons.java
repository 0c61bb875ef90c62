package io.kringle.leases.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleSingletons;
import io.kringle.Names;
import io.kringle.Registration;
import io.kringle.SingletonFactory;
import io.kringle.SingletonOptions;
import io.kringle.SingletonStatus;
import io.kringle.common.Failure;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.leases.protocol.SingletonCandidate;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.MemberSettings;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs this node's instances of singletons: background jobs with a fixed number of instances in the
 * ring. Instances keep running while the node restarts.
 */
final class LiveSingletons implements KringleSingletons {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final NodeContext context;
  private final LiveLeases leases;
  private final Handlers handlers;
  private final AtomicLong starts = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /** A withdrawn offer stays until its instances are closed. */
  private final List<Offer> offers = new CopyOnWriteArrayList<>();

  LiveSingletons(NodeContext context, LiveLeases leases) {
    this.context = context;
    this.leases = leases;
    handlers = context.handlers();
  }

  @Override
  public synchronized Registration run(
      String name, int count, SingletonOptions options, SingletonFactory factory) {
    Objects.requireNonNull(factory, "the factory is null");
    if (options.tag().filter(tag -> !MemberSettings.isWord(tag)).isPresent()) {
      throw new IllegalArgumentException(
          "a singleton's node tag must have 1 to 64 letters, digits or . _ = : -, was "
              + Names.abbreviate(options.tag().get()));
    }
    LeaseSpec spec = LeaseSpec.ofSingleton(name, count, options.ttl());
    if (offers.stream().anyMatch(other -> other.spec.name().equals(name) && !other.isClosed)) {
      throw new IllegalStateException(
          "this node already runs the singleton %s; close its registration first"
              .formatted(Names.abbreviate(name)));
    }
    boolean hasTag = options.tag().map(context.member().tags()::contains).orElse(true);
    Offer offer = new Offer(spec, hasTag, factory);
    offers.add(offer);
    offer.connect();
    return () -> {
      var _ = offer.close();
    };
  }

  @Override
  public KringleFuture<List<SingletonStatus>> list(String prefix, String after, int limit) {
    return CallQueue.harmless(
        leases
            .names(LeaseMessage.Kind.SINGLETON, prefix, after, limit)
            .onLoop()
            .thenCompose(this::describe));
  }

  /** Asks for one singleton at a time, so that the responses cannot fill a send queue. */
  private CompletableFuture<List<SingletonStatus>> describe(List<LeaseMessage.Listed> rows) {
    List<SingletonStatus> found = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (LeaseMessage.Listed row : rows) {
      done = done.thenCompose(previous -> status(row.name()).thenAccept(found::add));
    }
    return done.thenApply(all -> List.copyOf(found));
  }

  private KringleFuture<SingletonStatus> status(String name) {
    return leases
        .call(name, () -> new LeaseMessage.ListSlots(name))
        .onLoop()
        .thenApply(page ->
            new SingletonStatus(
                name,
                page.waiters(),
                page.rows().stream().map(row -> LiveLeases.statusOf(name, row)).toList()));
  }

  void restarted() {
    offers.forEach(Offer::connect);
  }

  /** Withdraws all offers, and completes when their instances are closed. */
  CompletableFuture<Void> drain() {
    return CompletableFuture.allOf(
        offers.stream().map(Offer::close).toArray(CompletableFuture<?>[]::new));
  }

  void metrics(MetricsSnapshot metrics) {
    List<SingletonInstance> all = offers.stream().flatMap(each -> each.instances.stream()).toList();
    long closing = all.stream().filter(SingletonInstance::isStopping).count();
    metrics
        .gauge("singletons.running", (double) (all.size() - closing))
        .gauge("singletons.closing", (double) closing)
        .counter("singletons.starts", starts.get())
        .counter("singletons.failures", failures.get());
  }

  /** The candidate of an offer in one instance of the node. */
  private record Candidacy(ProtocolStack stack, SingletonCandidate candidate) {}

  /** One call of {@link #run}, and the instances that it has started. */
  private final class Offer implements SingletonCandidate.Host, SingletonInstance.EndListener {

    private final LeaseSpec spec;
    private final boolean hasTag;
    private final SingletonFactory factory;
    private final String description;
    private final List<SingletonInstance> instances = new CopyOnWriteArrayList<>();
    private volatile Optional<Candidacy> connection = Optional.empty();
    private volatile boolean isClosed;

    Offer(LeaseSpec spec, boolean hasTag, SingletonFactory factory) {
      this.spec = spec;
      this.hasTag = hasTag;
      this.factory = factory;
      description = "the singleton " + Names.abbreviate(spec.name());
    }

    void connect() {
      var _ =
          context
              .calls()
              .probe(this::connect)
              .onLoop()
              .whenComplete((none, thrown) -> {
                if (thrown instanceof KringleException failure
                    && (failure.kind() == KringleException.Kind.OVERLOADED
                        || failure.kind() == KringleException.Kind.UNAVAILABLE)) {
                  context.loopClock().after(RETRY_DELAY, this::connect);
                }
              });
    }

    private boolean connect(ProtocolStack stack) {
      if (connection.filter(current -> current.stack().equals(stack)).isEmpty()) {
        SingletonCandidate candidate = stack.layer(LeasesLayer.class).candidate(spec, this);
        connection = Optional.of(new Candidacy(stack, candidate));
        if (isClosed) {
          candidate.stop();
        }
        candidate.changed();
      }
      return true;
    }

    private void tell(Consumer<SingletonCandidate> event) {
      connection.ifPresent(
          to -> context.calls().enter(to.stack(), () -> event.accept(to.candidate())));
    }

    @Override
    public void start(LocalLease local) {
      // Stopping never blocks, so it need not queue behind the actions of the application's leases.
      LiveLease lease = leases.held().hold(connection.orElseThrow().stack(), local, Runnable::run);
      SingletonInstance instance = new SingletonInstance(lease, handlers, this, description);
      lease.keepUntil(instance.closed());
      instances.add(instance);
      starts.incrementAndGet();
      lease.onExpiring(spec.ttl().dividedBy(3), () -> instance.stop(false));
      if (isClosed) {
        instance.stop(false);
      }
      instance.start(factory);
    }

    @Override
    public int running() {
      return instances.size();
    }

    /** A node must not start the successor of an instance that it is still closing. */
    @Override
    public boolean isReady() {
      return hasTag
          && offers.stream()
              .filter(offer -> offer.spec.name().equals(spec.name()))
              .flatMap(offer -> offer.instances.stream())
              .noneMatch(SingletonInstance::isStopping);
    }

    @Override
    public void rejected(Failure failure) {
      handlers.failed(description, ApiFailures.of(failure));
    }

    @Override
    public void stopping(boolean hasFailed) {
      if (hasFailed) {
        failures.incrementAndGet();
      }
      tell(hasFailed ? SingletonCandidate::backOff : SingletonCandidate::changed);
    }

    @Override
    public void closed(SingletonInstance instance) {
      instances.remove(instance);
      offers.stream()
          .filter(offer -> offer.spec.name().equals(spec.name()))
          .forEach(offer -> offer.tell(SingletonCandidate::changed));
    }

    CompletableFuture<Void> close() {
      isClosed = true;
      tell(SingletonCandidate::stop);
      List<SingletonInstance> running = List.copyOf(instances);
      running.forEach(each -> each.stop(false));
      return CompletableFuture.allOf(
              running.stream().map(SingletonInstance::closed).toArray(CompletableFuture<?>[]::new))
          .thenRun(() -> offers.remove(this));
    }
  }
}
