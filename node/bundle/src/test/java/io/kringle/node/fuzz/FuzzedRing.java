package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.Names;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.common.Bytes;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.replication.transactions.TransactionMessage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three simulated members with all features, an honest client and two hostile ones. An exception
 * that would restart a real node is thrown by the method that lets time pass.
 */
final class FuzzedRing {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int MEMBERS = 3;
  private static final int CLIENT = MEMBERS;
  private static final int GATEKEEPER = MEMBERS - 1;
  private static final Pattern SUSPENDED = Pattern.compile("collection delete ([0-9a-f]{40})");
  private static final Workload VICTIM = new Workload("victim");
  private static final Id FIRST_CACHE_SHARD = CacheLayout.SHARDS.collection(0);

  /** Far more than a busy second needs, and far less than a loop between nodes sends. */
  private static final int MAX_MESSAGES_PER_SECOND = 30_000;

  private static final long MAX_BYTES_PER_SECOND = 512L << 20;
  private static final int MAX_TRIES = 500;
  private static final int CONCURRENT_PAIRS = 40;
  private static final int MAX_STEP_BYTES = 1_000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Simulation simulation;
  private final SimulatedRing<Kringle> ring;
  private final RandomGenerator random;
  private final Corpus corpus;
  private final Set<Class<?>> delivered = new HashSet<>();
  private final Set<String> attackedKeys = new LinkedHashSet<>();
  private final List<Peer> hostile = new ArrayList<>();
  private final List<HostileClient> attackers = new ArrayList<>();
  private boolean isLearning;
  private boolean isCompleting;
  private boolean isLying;

  FuzzedRing(RandomGenerator random) {
    this.random = random;
    simulation = new Simulation(random.nextLong(), this::transmit);
    ring =
        SimulatedRing.builder()
            .nodes(MEMBERS)
            .set("leases.recovery-delay", "1s")
            .inlineHandlers()
            .startIn(simulation);
    get(ring.joined(ring.addClient()));
    corpus = new Corpus(random, id(CLIENT));
    simulation.live().forEach(node -> corpus.learn(node.peer()));
    simulation.watch(this::observe);
    connect("requests");
    connect("hops");
  }

  private Message transmit(Message message) {
    if (isLying && message instanceof Reply reply && random.nextInt(4) == 0) {
      Optional<Message> truth = Corpus.decode(reply.body().array());
      // The response of a hostile client may be malformed already.
      if (truth.isPresent()) {
        byte[] lie = forger().message(truth.get().getClass(), truth);
        return new Reply(reply.request(), reply.acked(), Bytes.of(lie));
      }
    }
    return Corpus.CODEC.get().decode(Corpus.CODEC.get().encode(message));
  }

  /** Forges a quarter of the responses of all nodes from now on. */
  void lie() {
    isLying = true;
  }

  private void connect(String name) {
    Id id = Id.ofKey(name);
    Peer peer = new Peer(id, Endpoint.ofClient(id), 1);
    hostile.add(peer);
    simulation.start(
        peer,
        world -> {
          attackers.add(new HostileClient(world, peer, corpus, random, id(GATEKEEPER)));
          return attackers.getLast();
        });
  }

  private void observe(long now, Peer from, Peer to, Message message) {
    if (hostile.contains(from)) {
      Optional<Message> next =
          Optional.of(message).filter(all -> HostileClient.isPermitted(from, all));
      while (next.isPresent()) {
        delivered.add(next.get().getClass());
        noteKeys(next.get());
        if (isCompleting && isSmall(message) && withoutStep().contains(next.get().getClass())) {
          corpus.learnStep(message, Optional.empty());
        }
        next = Corpus.body(next.get()).flatMap(body -> Corpus.decode(body.array()));
      }
    } else if (isLearning && (corpus.isHonestClient(from.id()) || corpus.isHonestClient(to.id()))) {
      corpus.learn(message, Optional.empty());
      if (corpus.isHonestClient(from.id()) && message instanceof Hop) {
        corpus.learnStep(message, Optional.empty());
      }
    }
  }

  private void noteKeys(Message message) {
    if (message instanceof RecordMessage || message instanceof TransactionMessage) {
      Field.leaves(message)
          .filter(String.class::isInstance)
          .map(String.class::cast)
          .filter(key -> Names.isName(key) && !key.startsWith(Names.INTERNAL))
          .forEach(attackedKeys::add);
    }
  }

  /** Returns the keys of the store that hostile clients have named. */
  List<String> attackedKeys() {
    return List.copyOf(attackedKeys);
  }

  private Id id(int node) {
    return Id.ofHex(ring.node(node).id());
  }

  Kringle member() {
    return ring.node(0);
  }

  <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  /** Returns a forger for stored data. */
  Forger forger() {
    return new Forger(corpus, random, hostile.get(0));
  }

  /** Starts the application that is attacked, and learns its messages. */
  void startVictim() {
    isLearning = true;
    member().peers().onRequest(message -> new byte[1]);
    IntStream.rangeClosed(0, CLIENT).forEach(node -> VICTIM.serve(ring.node(node), node == CLIENT));
    run(Duration.ofMillis(500));
    VICTIM.write(ring.node(CLIENT));
    run(Duration.ofMillis(500));
    VICTIM.read(ring.node(CLIENT));
    run(Duration.ofMillis(500));
    isLearning = false;
    learnBlobs();
    // A real call would make hundreds of requests, which crowd out the other samples.
    corpus.learn(new CacheMessage.Clear(VICTIM.name(), ""), Optional.of(FIRST_CACHE_SHARD));
  }

  /** A simulated node has the catalog of blobs, but no files for the Java API to transfer. */
  private void learnBlobs() {
    Manifest blob = Manifest.of(1, new byte[Manifest.HASH_BYTES]);
    Peer self = hostile.get(0);
    BlobMessage.Copy copy = new BlobMessage.Copy(blob.id(), 1, BlobMessage.CopyState.COMPLETE);
    Optional<Id> catalog = Optional.of(CatalogShards.ALL.collection(CatalogShards.of(blob.id())));
    BlobMessage.Put put = new BlobMessage.Put(self, blob.id(), 1, false, Optional.of("blob"));
    learn(new BlobMessage.BeginPut(put, Bytes.of(blob.encode()), 1), catalog);
    learn(new BlobMessage.AwaitCopies(put, false), catalog);
    learn(new BlobMessage.Publish(put), catalog);
    BlobMessage.NodePlan stay = BlobMessage.NodePlan.STAY;
    BlobMessage.Stamp stamp = new BlobMessage.Stamp(1, 1, 0);
    learn(new BlobMessage.Report(self, stay, stamp, true, List.of(copy), List.of()), catalog);
    learn(new BlobMessage.Heartbeat(self, 1, stay, false), catalog);
    var move = new BlobMessage.MoveName("blob", false, Optional.empty(), Optional.of(blob.id()));
    learn(move, Optional.of(CatalogShards.ALL.collection(CatalogShards.of("blob"))));
    learn(new BlobMessage.NameBlob(self, 1, blob.id(), "blob", false, Optional.empty()), catalog);
    learn(new BlobMessage.RefreshName(blob.id(), "blob"), catalog);
    learn(new BlobMessage.Lookup(self, blob.id().hex(), true, true), catalog);
    learn(new BlobMessage.Announce(blob.id(), true, true), Optional.empty());
    learn(new BlobMessage.Establish(blob.id()), Optional.empty());
    learn(new BlobMessage.ListPeers(blob.id()), Optional.empty());
  }

  private void learn(Message request, Optional<Id> collection) {
    corpus.learn(request, collection);
    corpus.learnStep(request, collection);
  }

  /** Sends bursts of related messages, lets time pass, and reads everything. */
  void attack(int bursts) {
    for (int burst = 0; burst < bursts; burst++) {
      Class<?> family = corpus.pick(HostileClient.TYPES).orElseThrow().getNestHost();
      List<Class<? extends Record>> related =
          HostileClient.TYPES.stream().filter(type -> type.getNestHost() == family).toList();
      for (int i = random.nextInt(1, 8); i > 0; i--) {
        send(corpus.pick(related).orElseThrow());
      }
      run(Duration.ofMillis(random.nextInt(10)));
    }
    VICTIM.write(ring.node(CLIENT));
    VICTIM.read(ring.node(random.nextInt(CLIENT + 1)));
    run(Duration.ofMillis(random.nextInt(200, 3_000)));
    attackers.forEach(HostileClient::checkResponses);
  }

  /** Forges a step for each request that the honest client has not sent, and returns the rest. */
  List<Class<? extends Record>> completeSteps() {
    isCompleting = true;
    for (int i = 0; i < MAX_TRIES && !withoutStep().isEmpty(); i++) {
      withoutStep().forEach(this::send);
      run(Duration.ofMillis(10));
    }
    isCompleting = false;
    return withoutStep();
  }

  private List<Class<? extends Record>> withoutStep() {
    List<Corpus.Sample> steps = corpus.steps();
    return HostileClient.CARRIED.stream()
        .filter(type -> type != CollectionRequest.class)
        .filter(type -> steps.stream().map(Corpus.Sample::message).noneMatch(type::isInstance))
        .toList();
  }

  private static boolean isSmall(Message message) {
    return message instanceof Hop hop && hop.body().size() <= MAX_STEP_BYTES;
  }

  /** Takes the steps of every protocol in every order, two at a time. */
  void attackOutOfOrder() {
    List<List<Corpus.Sample>> pairs = new Replays(corpus, hostile.get(0)).pairs();
    for (int start = 0; start < pairs.size(); start += CONCURRENT_PAIRS) {
      List<List<Corpus.Sample>> some =
          pairs.subList(start, Math.min(pairs.size(), start + CONCURRENT_PAIRS));
      for (int step = 0; step < 2; step++) {
        for (List<Corpus.Sample> pair : some) {
          attackers.get(0).replay(pair.get(step), members());
        }
        run(Duration.ofMillis(50));
      }
    }
    run(Duration.ofSeconds(1));
    attackers.forEach(HostileClient::checkResponses);
  }

  /** Runs a check while a hostile client keeps repeating all that a {@code read} token permits. */
  void whileReaderRepeats(Runnable check) {
    Grant reader =
        new Grant("id", "reader", EnumSet.of(Role.READ), Grant.ALL, Grant.ALL, Optional.empty());
    AtomicBoolean isOver = new AtomicBoolean();
    List<Corpus.Sample> reads = new Replays(corpus, hostile.get(0)).permitted(reader);
    attackers.get(0).repeat(reads, members(), isOver::get);
    run(Duration.ofMillis(200));
    check.run();
    isOver.set(true);
  }

  private List<Peer> members() {
    return simulation.live().stream()
        .map(SimulatedNode::peer)
        .filter(peer -> !peer.isClient())
        .toList();
  }

  private void send(Class<?> type) {
    // A forged hop may use up the request numbers of its sender.
    attackers.get(type == Hop.class ? 1 : 0).attack(type, members());
  }

  /** Sends the types that chance has missed, and returns those that no member ever accepts. */
  List<Class<? extends Record>> deliverRemainingTypes() {
    for (int i = 0; i < MAX_TRIES && !undelivered().isEmpty(); i++) {
      undelivered().forEach(this::send);
      run(Duration.ofMillis(10));
    }
    return undelivered();
  }

  private List<Class<? extends Record>> undelivered() {
    return HostileClient.TYPES.stream().filter(type -> !delivered.contains(type)).toList();
  }

  /** Lets time pass, and checks that the nodes neither keep each other busy nor fill the heap. */
  void run(Duration time) {
    long before = simulation.messages();
    long allocated = THREADS.getCurrentThreadAllocatedBytes();
    ring.run(time);
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - allocated)
        .as("bytes allocated in %s", time)
        .isLessThan(MAX_BYTES_PER_SECOND * (time.toSeconds() + 1));
    assertThat(simulation.messages() - before)
        .as("messages in %s", time)
        .isLessThan(MAX_MESSAGES_PER_SECOND * (time.toSeconds() + 1));
  }

  /** Restarts a member, so that others become leaders and load what was stored. */
  void changeLeaders() {
    int node = random.nextInt(MEMBERS);
    ring.crash(node);
    run(Duration.ofSeconds(2));
    ring.restart(node);
    VICTIM.serve(get(ring.joined(node)), false);
    ring.await(ring::isWhole, LIMIT);
    for (int i = 0; i < 60 && !outages().isEmpty(); i++) {
      run(Duration.ofMillis(500));
    }
    assertThat(outages()).as("problems after a restart").isEmpty();
  }

  private Stream<Health> health() {
    return IntStream.range(0, MEMBERS).mapToObj(node -> get(ring.node(node).health()));
  }

  /** Returns the problems of all members, except for suspended collections. */
  List<String> outages() {
    return health()
        .flatMap(node -> node.problems().stream())
        .filter(SUSPENDED.asPredicate().negate())
        .toList();
  }

  /** Returns the ids of the collections that are suspended, or were in the last minutes. */
  List<String> suspended() {
    return health()
        .flatMap(node -> Stream.concat(node.problems().stream(), node.warnings().stream()))
        .flatMap(text -> SUSPENDED.matcher(text).results())
        .map(match -> match.group(1))
        .toList();
  }

  /** Lets members contain a feature's exception, as real ones do. By default, it fails the test. */
  void containFaults() {
    simulation.onContained(fault -> {});
  }

  /** Lets another application use every feature, and returns the failures of its operations. */
  List<Throwable> failuresOf(Workload other) {
    List<CompletionStage<?>> handlers = new ArrayList<>();
    IntStream.rangeClosed(0, CLIENT)
        .forEach(node -> handlers.addAll(other.serve(ring.node(node), node == CLIENT)));
    List<Throwable> all = new ArrayList<>(failures(handlers));
    all.addAll(failures(other.write(ring.node(CLIENT))));
    all.addAll(failures(other.read(ring.node(CLIENT))));
    return all;
  }

  List<Throwable> failures(List<CompletionStage<?>> operations) {
    return operations.stream()
        .flatMap(
            each -> get(each.handle((value, failure) -> Optional.ofNullable(failure))).stream())
        .toList();
  }

  /** Checks the invariants of all layers. */
  void checkInvariants() {
    // The gate of this member has counted violations, which its invariant forbids.
    ring.crash(GATEKEEPER);
    ring.close();
  }
}
