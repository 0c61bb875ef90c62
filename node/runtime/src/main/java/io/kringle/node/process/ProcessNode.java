package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import io.kringle.codec.KryoCodec;
import io.kringle.common.DescriptorShares;
import io.kringle.common.Result;
import io.kringle.common.io.ListenFailures;
import io.kringle.node.NodeStack;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.StackConfig;
import io.kringle.node.entry.RingEntry;
import io.kringle.node.entry.RingMemory;
import io.kringle.node.entry.SecondRingRisk;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.Identity;
import io.kringle.node.files.NodeSecurity;
import io.kringle.node.files.PeersFile;
import io.kringle.node.files.StorageOpener;
import io.kringle.node.formats.DirectoryUpgrade;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.Step;
import io.kringle.node.tokens.InitialTokenImport;
import io.kringle.node.tokens.PeerTokens;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.nat.RelayConfig;
import io.kringle.transport.tcp.RingIdSource;
import io.kringle.transport.tcp.TcpConfig;
import io.kringle.transport.tcp.TcpIdentity;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.util.concurrent.ScheduledFuture;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node in this JVM until it stops or restarts, connecting its protocols to TCP and storage.
 * Fields that are not final are used on the event loop only.
 */
final class ProcessNode implements NodeInstance {
  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(5);
  private static final Duration NO_PEER_SEARCH = Duration.ofMillis(1);
  private static final long PEERS_SAVED_INTERVAL_MILLIS = 1_000;
  private static final long FILES_CLOSED_INTERVAL_MILLIS = 10_000;

  /** A revocation must take effect in the whole ring within ten seconds. */
  private static final long SECURITY_READ_INTERVAL_MILLIS = 2_000;

  private static final long TOKENS_CHECKED_INTERVAL_MILLIS = 1_000;

  private final NodeConfig config;
  private final NodeSecurity security;
  private final IdAssignment assignment;
  private final NodeRuntime runtime;
  private final Optional<DataDirectory> data;
  private final Optional<PeersFile> peersFile;
  private final Optional<Endpoint> endpointBefore;
  private final Executor disk;
  private final Consumer<Throwable> broken;
  private final RingMemory memory;
  private final RingEntry entry;
  private final RememberedPeers remembered;
  private final KryoCodec codec;
  private final CompletableFuture<ActorRef<ActorCommand>> node = new CompletableFuture<>();
  private final ArcStorage storage;
  private final InboundBatch inbound;
  private final TcpTransport transport;
  private final HostMonitor host;
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();
  private final CompletableFuture<Void> lastStep = new CompletableFuture<>();
  private final List<ScheduledFuture<?>> periodicTasks;
  private @Nullable NodeStack stack;
  private @Nullable ProvisionalRing choice;

  /** Whether this instance has given up its ring, and runs no further step. */
  private boolean retired;

  private long savedPeers;

  /**
   * Opens the storage, then the socket.
   *
   * @param listen the address, with the port of the previous instance if there was one
   * @param advertised empty to advertise the listening address
   * @param disk writes small files sequentially
   */
  ProcessNode(
      NodeConfig config,
      Endpoint listen,
      Optional<Endpoint> advertised,
      Identity identity,
      NodeSecurity security,
      IdAssignment assignment,
      NodeRuntime runtime,
      Optional<DataDirectory> data,
      RingMemory memory,
      Executor disk,
      Consumer<Throwable> broken) {
    this.config = config;
    this.security = security;
    this.assignment = assignment;
    this.runtime = runtime;
    this.data = data;
    this.disk = disk;
    this.broken = broken;
    this.memory = memory;
    codec = new KryoCodec(config.client() ? Schemas.onDemand() : Schemas.all());
    boolean keepsRecords =
        config.persistsRecords() || data.filter(DataDirectory::holdsRecords).isPresent();
    entry =
        new RingEntry(
            config,
            config.seeds(),
            memory,
            keepsRecords,
            config.listen().port() == 0 && config.advertise().isEmpty());
    peersFile = data.map(directory -> new PeersFile(directory.peers()));
    remembered = memory.peers();
    endpointBefore = data.flatMap(DataDirectory::endpointBefore);
    storage = new StorageOpener(config, codec, remembered).open(data, this::inStep);
    host = new HostMonitor(storage, security, runtime);
    inbound = new InboundBatch(node);
    PeerTokens tokens =
        new PeerTokens(
            identity.id(),
            security::token,
            InitialTokenImport.read(config.data()),
            this::call,
            this::tokenRejected,
            runtime.timeOfDay());
    security.identification().useTokens(tokens);
    transport =
        bind(
            listen,
            new TcpIdentity(
                identity.id(),
                identity.incarnation(),
                advertised,
                security.identification(),
                DirectoryUpgrade.minProtocolVersion(data)));
    periodicTasks =
        List.of(
            every(PEERS_SAVED_INTERVAL_MILLIS, () -> inStep(this::savePeers)),
            every(
                FILES_CLOSED_INTERVAL_MILLIS,
                () -> data.ifPresent(kept -> disk.execute(kept::closeNewFiles))),
            every(TOKENS_CHECKED_INTERVAL_MILLIS, tokens::recheck),
            every(SECURITY_READ_INTERVAL_MILLIS, () -> disk.execute(this::refreshSecurity)));
  }

  private ScheduledFuture<?> every(long millis, Runnable chore) {
    return runtime.loop().scheduleAtFixedRate(chore, 0, millis, TimeUnit.MILLISECONDS);
  }

  /** Ends a client whose token a member has rejected, unless its file holds another by now. */
  private void tokenRejected(String token, String reason) {
    disk.execute(() -> {
      refreshSecurity();
      if (security.token().equals(Optional.of(token))) {
        String remedy = "; create another with 'kringle token create', and restart the client";
        ending.complete(
            new Ending(Cause.REJECTED, "the ring has rejected this client: " + reason + remedy));
      }
    });
  }

  /** Sends an operator's new revocations to the ring, and ends this node if it is revoked. */
  private void refreshSecurity() {
    List<Revocation> fresh = security.refresh();
    if (!fresh.isEmpty()) {
      runtime.loop().execute(() -> transport.revoked(fresh));
    }
    security.revocation().ifPresent(reason -> ending.complete(new Ending(Cause.REJECTED, reason)));
  }

  /**
   * Opens the socket and starts the actor in one turn of the event loop, so that the actor exists
   * before the first message.
   */
  private TcpTransport bind(Endpoint listen, TcpIdentity identity) {
    CompletionStage<TcpTransport> bound =
        TcpTransport.bind(
            runtime.loop(),
            new TcpConfig(listen, config.transport().limits(), TcpConfig.Timeouts.DEFAULT),
            identity,
            new RingIdSource() {
              @Override
              public Optional<Id> ringId() {
                NodeStack present = stack;
                return present == null ? entry.resumed() : present.ringId().or(entry::resumed);
              }

              @Override
              public boolean isJoining() {
                NodeStack present = stack;
                return present == null || !present.ring().isActive() || ringId().isEmpty();
              }

              @Override
              public boolean isProvisional() {
                ProvisionalRing present = choice;
                return present != null && present.isProvisional();
              }
            },
            codec,
            inbound);
    try {
      return bound.thenApply(this::spawn).toCompletableFuture().join();
    } catch (CompletionException failed) {
      storage.close();
      throw ApiFailures.cannotStart(
          "cannot listen on %s (--listen, kringle.listen): %s"
              .formatted(listen, ListenFailures.explain(failed)),
          failed);
    }
  }

  private TcpTransport spawn(TcpTransport bound) {
    runtime.sideConnections().attach(bound);
    RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());
    node.complete(
        runtime.spawn(
            NodeActor.create(
                self -> {
                  ActorWorld world =
                      new ActorWorld(self, runtime.loop(), random, bound, runtime.timeOfDay());
                  var _ = world.closed().thenAccept(lastStep::complete);
                  return world;
                },
                world -> assemble(world, bound),
                runtime.watch(),
                () -> retired,
                broken)));
    return bound;
  }

  private NodeStack assemble(World world, TcpTransport bound) {
    NodeStack made =
        new NodeStack(world, codec, bound.self(), layers(bound.self()), storage, remembered);
    host.attach(made, new SecondRingRisk(world, config));
    ProvisionalRing choosing = new ProvisionalRing(made, config, memory, this::retire);
    made.ring().listen(choosing);
    made.ring().listen(new PeerRecorder(bound));
    choice = choosing;

    made.onStorageRecovered(() -> ending.complete(new Ending(Cause.STORAGE_RECOVERED, "")));
    bound.traverse(made.nat(), config.layers().nat(), inbound::execute);
    bound.tunnel(
        config.seeds(),
        (id, done) -> inbound.execute(() -> made.nat().find(id, done)),
        made.nat()::knows);
    stack = made;
    return made;
  }

  private void retire() {
    retired = true;
    ending.complete(new Ending(Cause.RING_ABANDONED, ""));
  }

  private void inStep(Runnable task) {
    node.join().tell(new ActorCommand.Task(task));
  }

  private void call(Step step) {
    node.join().tell(new ActorCommand.ApiCalls(step));
  }

  private void savePeers() {
    peersFile.ifPresent(file -> {
      if (remembered.version() != savedPeers || file.takeFailure()) {
        savedPeers = remembered.version();
        List<RememberedPeers.Remembered> snapshot = remembered.snapshot();
        disk.execute(() -> file.save(snapshot));
      }
    });
  }

  Optional<Reachability.CutOff> cutOff() {
    return inbound.cutOff();
  }

  /** Must not be called on the event loop. */
  boolean hasReplicas() {
    return CompletableFuture.supplyAsync(() -> !storage.metas().isEmpty(), runtime.loop()).join();
  }

  /** Returns how long a commit takes on a slow disk, even while one blocks the event loop. */
  Optional<Duration> slowCommits() {
    return storage.slowCommits();
  }

  int listeningPort() {
    return transport.listening().port();
  }

  @Override
  public Peer self() {
    return transport.self();
  }

  @Override
  public Mailbox mailbox() {
    return this::call;
  }

  @Override
  public CompletionStage<Id> enter() {
    entry.resumed().ifPresent(any -> checkPreviousAddress());
    CompletableFuture<Id> answer = new CompletableFuture<>();
    var unusedEnd =
        ending.thenAccept(end -> {
          if (end.cause() == Cause.REJECTED) {
            answer.completeExceptionally(ApiFailures.cannotStart(end.reason()));
          }
        });
    CompletableFuture<Id> started = answer.thenApplyAsync(this::remember, disk).copy();
    call(target -> {
      RingEntry.onStartWithoutRing(
          target,
          () -> {
            var unusedEntry = answer.thenRun(transport::enteredRing);
            started.complete(Id.ZERO);
          });
      entry.enter(target, assignment::before, result -> entered(answer, result));
    });
    return started;
  }

  /**
   * Returns the layers' settings. A node that has never met a peer and has kept its address does
   * not search for peers: not even a copy of it can be running.
   */
  private StackConfig layers(Peer self) {
    RelayConfig relay = config.layers().relay();
    StackConfig layers =
        StackConfig.of(config)
            .withDefence(security.defence(self))
            .withRelay(relay.withMaxCircuits(DescriptorShares.CIRCUITS.fit(relay.maxCircuits())));
    boolean isWhereItWas = endpointBefore.filter(self.endpoint()::equals).isPresent();
    boolean knowsNoOther = config.seeds().isEmpty() && remembered.snapshot().isEmpty();
    return isWhereItWas && knowsNoOther ? layers.withResumeAlone(NO_PEER_SEARCH) : layers;
  }

  /** Probes the previous address for this identity, to detect a start from a copied directory. */
  private void checkPreviousAddress() {
    endpointBefore
        .filter(before ->
            self().endpoint().isDialable()
                && before.isDialable()
                && !before.equals(self().endpoint()))
        .ifPresent(before -> inStep(() -> transport.probePreviousAddress(before)));
  }

  private Id remember(Id ring) {
    assignment.end();
    data.ifPresent(directory -> {
      directory.joinedRing(ring);
      directory.servesAt(self().isClient() ? transport.listening() : self().endpoint());
    });
    return ring;
  }

  /**
   * Stores the peers before the ring id: a node that knows its ring must also be able to rejoin it.
   */
  private void entered(CompletableFuture<Id> answer, Result<Id> result) {
    savePeers();
    result.ifOkOrElse(
        answer::complete,
        failure ->
            answer.completeExceptionally(
                ApiFailures.cannotStart(failure.message(), ApiFailures.of(failure))));
  }

  @Override
  public CompletionStage<Ending> ending() {
    return ending;
  }

  boolean isRingReplaced() {
    return ending.isDone() && ending.join().cause() == Cause.RING_REPLACED;
  }

  /** Called in a step. */
  void measure(MetricsSnapshot metrics) {
    host.measure(transport.stats(), metrics);
  }

  /**
   * Stores the peers that the ring reports, and notifies the transport when the node has joined.
   */
  private final class PeerRecorder implements RingListener {
    private final TcpTransport bound;

    PeerRecorder(TcpTransport bound) {
      this.bound = bound;
    }

    @Override
    public void joined() {
      bound.enteredRing();
    }

    @Override
    public void ringReplaced(String reason) {
      ending.complete(new Ending(Cause.RING_REPLACED, reason));
    }

    /** Ends this instance. Later instances of a member detect the same duplicate when they join. */
    @Override
    public void duplicateDetected(String reason) {
      if (config.client()) {
        ending.complete(new Ending(Cause.REJECTED, reason));
      } else {
        broken.accept(ApiFailures.cannotStart(reason));
      }
    }

    /**
     * Stores the peer immediately: a node that started its ring must not restart as if it were
     * alone.
     */
    @Override
    public void arrived(Peer peer) {
      inStep(ProcessNode.this::savePeers);
    }
  }

  @Override
  public void close() {
    periodicTasks.forEach(chore -> chore.cancel(false));
    inStep(this::savePeers);
    node.join().tell(ActorCommand.Stop.INSTANCE);
    CompletableFuture.supplyAsync(transport::close, runtime.loop())
        .thenCompose(Function.identity())
        // The steps that are ahead of the stop in the mailbox still use the storage.
        .thenCompose(closed -> lastStep)
        .completeOnTimeout(null, CLOSE_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    CompletableFuture.runAsync(storage::close, runtime.loop()).join();
  }
}
