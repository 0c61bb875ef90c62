package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.OnStop;
import io.kringle.Registration;
import io.kringle.common.Result;
import io.kringle.node.Platform.Relocation;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.StackConfig;
import io.kringle.node.entry.RingEntry;
import io.kringle.node.entry.RingMemory;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.Mailbox;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.spi.Frontend;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Runs one node in a simulation, with its records in memory and its handlers on its event loop. */
final class VirtualProcess implements Platform, Platform.Relocation, KringleClock {
  private final Simulation simulation;
  private final Codec codec;
  private final NodeConfig config;
  private final List<Endpoint> seeds;
  private final RingMemory memory = RingMemory.blank();
  private Peer peer;
  private NodeStack stack;
  private Mailbox mailbox;

  VirtualProcess(
      Simulation simulation, Codec codec, NodeConfig config, Peer peer, List<Endpoint> seeds) {
    this.simulation = simulation;
    this.codec = codec;
    this.config = config;
    this.peer = peer;
    this.seeds = seeds;
  }

  NodeStack stack() {
    return stack;
  }

  private NodeStack assemble(World world) {
    ArcStorage storage =
        peer.isClient()
            ? new NoStorage()
            : new MemoryStorage(task -> world.after(Duration.ZERO, task), 1L << 30);
    NodeStack created =
        new NodeStack(world, codec, peer, StackConfig.of(config), storage, memory.peers());
    stack = created;
    mailbox = step -> world.after(Duration.ZERO, () -> step.run(created));
    return created;
  }

  @Override
  public Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted) {
    return new Instances(calls, begun);
  }

  private final class Instances implements Supervisor {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CallQueue calls;
    private final Consumer<Mailbox> begun;

    Instances(CallQueue calls, Consumer<Mailbox> begun) {
      this.calls = calls;
      this.begun = begun;
    }

    @Override
    public CompletionStage<Void> start() {
      simulation.start(peer, VirtualProcess.this::assemble);
      begun.accept(mailbox);
      calls.connect(mailbox);
      CompletableFuture<Result<Id>> entered = new CompletableFuture<>();
      RingEntry entry = new RingEntry(config, seeds, memory, false, true);
      mailbox.tell(node -> entry.enter(node, UnaryOperator.identity(), entered::complete));
      return entered.thenAccept(result -> assertThat(result).isInstanceOf(Result.Ok.class));
    }

    @Override
    public CompletionStage<Void> restart(Runnable between) {
      CompletableFuture<Void> due = new CompletableFuture<>();
      simulation.at(Duration.ZERO, () -> due.complete(null));
      return due.thenCompose(now -> {
        calls.disconnect();
        simulation.kill(peer.id());
        between.run();
        peer = new Peer(peer.id(), peer.endpoint(), peer.incarnation() + 1);
        return start();
      });
    }

    @Override
    public CompletionStage<Result<OnStop>> prepareStop() {
      CompletableFuture<Result<OnStop>> prepared = new CompletableFuture<>();
      mailbox.tell(node -> node.lifecycle().prepareStop(config.stopMode(), prepared::complete));
      return prepared;
    }

    @Override
    public CompletionStage<Void> stop() {
      mailbox.tell(node -> node.lifecycle().stop(this::end));
      return ended;
    }

    @Override
    public CompletionStage<Void> endLeft() {
      end();
      return ended;
    }

    private void end() {
      calls.close();
      simulation.kill(peer.id());
      ended.complete(null);
    }

    @Override
    public CompletionStage<Void> ended() {
      return ended;
    }

    @Override
    public Peer self() {
      return peer;
    }

    @Override
    public Mailbox mailbox() {
      return mailbox;
    }
  }

  @Override
  public Optional<String> obstacle() {
    return Optional.empty();
  }

  @Override
  public Runnable prepare(Id current, Id target) {
    if (target.equals(current)) {
      throw new IllegalArgumentException("it already has this id");
    }
    return () -> peer = new Peer(target, peer.endpoint(), peer.incarnation());
  }

  @Override
  public long nanos() {
    return simulation.now();
  }

  @Override
  public Instant now() {
    return Simulation.BEGIN.plusNanos(nanos());
  }

  @Override
  public void sleep(Duration duration) {
    simulation.run(duration);
  }

  @Override
  public Registration after(Duration delay, Runnable task) {
    AtomicReference<Runnable> due = new AtomicReference<>(task);
    simulation.at(delay, () -> due.get().run());
    return () -> due.set(() -> {});
  }

  @Override
  public Executor loop() {
    return Runnable::run;
  }

  @Override
  public Completer callbacks() {
    return Completer.DIRECT;
  }

  @Override
  public Handlers handlers() {
    return new InlineHandlers((name, call) -> call.run(), new HandlerFailureLog(this::nanos));
  }

  @Override
  public CompletionStage<Void> quiesce(CompletionStage<Void> work) {
    return work;
  }

  @Override
  public boolean isInHandler() {
    return false;
  }

  @Override
  public CompletionStage<Health> health(CompletionStage<Health> ofTheLayers) {
    return ofTheLayers;
  }

  @Override
  public KringleClock clock() {
    return this;
  }

  @Override
  public KringleClock loopClock() {
    return this;
  }

  @Override
  public Relocation relocation() {
    return this;
  }

  @Override
  public Map<String, Frontend.Server> startFrontends(Kringle node) {
    return Map.of();
  }

  @Override
  public CompletionStage<Void> release() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void checkMayBlock() {
    throw new IllegalStateException("wait with VirtualRing.get");
  }
}
