package io.kringle.blobs.protocol;

import io.kringle.Finding;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.HeartbeatAck;
import io.kringle.blobs.messages.BlobMessage.Listing;
import io.kringle.blobs.messages.BlobMessage.Lookup;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.NodePlan;
import io.kringle.blobs.messages.BlobMessage.Pending;
import io.kringle.blobs.messages.BlobMessage.ReadName;
import io.kringle.blobs.messages.BlobMessage.RefreshName;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Name;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Runs the shards of the blob catalog (the index of all blobs) that this node leads. */
final class CatalogServer {
  /** Outlasts a query of all nodes, which may reach the next leader before this one. */
  private static final Duration HAND_OVER = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Bounds the work of a tick while very many blobs lack copies, beyond one review per shard. */
  private static final int MAX_REVIEWS_PER_TICK = CatalogShards.COUNT / 2;

  /** On a slow machine, one step for all shards would delay records and liveness probes. */
  private static final int MAX_SHARDS_PER_STEP = 32;

  private static final Duration STEP_PAUSE = Duration.ofMillis(10);

  /** Keeps a page within one message, at three bytes per character. */
  private static final int MAX_PAGE_NAME_CHARS = 200_000;

  private final LayerContext node;
  private final NodeStates nodes;
  private final IntConsumer promptSelf;
  private final ReplicatedService<CatalogLeader> leaders;
  private final CatalogClient catalog;
  private final ItemLoader loader;

  /** The term in which each shard was loaded, or was found to have no items. */
  private final Map<Integer, LeaderTerm> examined = new HashMap<>();

  /** The term in which all shards of an arc were examined. */
  private final BoundedMap<Arc, LeaderTerm> servedArcs = new BoundedMap<>(CatalogShards.COUNT);

  /** Where {@link #examineAll} continues after a load. */
  private int nextShard;

  private boolean isEnabled;
  private boolean isTicking;

  /** When this node last stopped leading a shard that had blobs. */
  private OptionalLong resignedAt = OptionalLong.empty();

  CatalogServer(LayerContext node, NodeStates nodes, IntConsumer promptSelf) {
    this.node = node;
    this.nodes = nodes;
    this.promptSelf = promptSelf;
    loader = node.services().newLoader();
    leaders =
        ReplicatedService.of(CatalogShards.KIND, this::load)
            .command(BlobMessage.BeginPut.class, this::begin)
            .longPoll(BlobMessage.AwaitCopies.class, CatalogLeader::awaitCopies)
            .command(BlobMessage.Publish.class, CatalogLeader::publish)
            .command(BlobMessage.Delete.class, CatalogLeader::delete)
            .async(Lookup.class, CatalogLeader::lookup)
            .async(BlobMessage.ListBlobs.class, this::list)
            .async(NameBlob.class, CatalogLeader::name)
            .async(RefreshName.class, CatalogLeader::refreshName)
            .command(MoveName.class, CatalogLeader::moveName)
            .query(ReadName.class, CatalogLeader::readName)
            .idempotent(Report.class, CatalogLeader::report)
            .idempotent(Heartbeat.class, this::heartbeat)
            .sharded(
                CatalogShards.ALL,
                "the blob catalog",
                (items, term) -> isEnabled && !items.page("", 1).isEmpty())
            .afterLoadingAtOnce(this::examineAll)
            .prefetch(CatalogLeader::prefetchState, CatalogLeader::prefetchItems)
            .prefetchOthers(this::prefetchRun)
            .onIncompleteRecovery(CatalogTable::mend)
            .onRestore((key, item) -> restored(item))
            .start(node.services());
    catalog = new CatalogClient(leaders.client(), () -> node.ring().self(), node.world());
  }

  CatalogClient client() {
    return catalog;
  }

  /** Makes each term begin with supervision. A node without a blob store sets no timers. */
  void enable() {
    isEnabled = true;
  }

  private CatalogLeader load(ServiceContext context) {
    CatalogLeader leader =
        new CatalogLeader(node, context, nodes, catalog, promptSelf, this::resigned).start();
    if (!leader.table.isEmpty()) {
      startTicking();
    }
    return leader;
  }

  private Result<Pending> begin(CatalogLeader leader, BlobMessage.BeginPut request) {
    startTicking();
    return leader.begin(request);
  }

  private void startTicking() {
    if (!isTicking) {
      isTicking = true;
      node.world().after(TICK, this::tick);
    }
  }

  /** Supervises the shards, for as long as any has blobs. */
  private void tick() {
    forEach(leader -> leader.supervisor.noteAbsentHolders());
    BitSet busy = new BitSet();
    leaders.loaded().forEach(each -> busy.set(each.shard(), !each.table.unsettled().isEmpty()));
    review(busy, Math.max(1, MAX_REVIEWS_PER_TICK / Math.max(1, busy.cardinality())));
  }

  /** Reviews blobs of the due shards in short steps. The next tick follows the last of them. */
  private void review(BitSet due, int share) {
    BitSet batch = new BitSet();
    due.stream().limit(MAX_SHARDS_PER_STEP).forEach(batch::set);
    due.andNot(batch);
    forEach(leader -> {
      if (batch.get(leader.shard())) {
        leader.supervisor.reviewUnsettled(share);
      }
    });
    if (!due.isEmpty()) {
      node.world().after(STEP_PAUSE, () -> review(due, share));
      return;
    }
    isTicking = false;
    if (hasBlobs()) {
      startTicking();
    }
  }

  private boolean hasBlobs() {
    return leaders.loaded().stream().anyMatch(each -> !each.table.isEmpty());
  }

  /** Runs an action for each loaded shard, so that an exception suspends only that shard. */
  private void forEach(Consumer<CatalogLeader> action) {
    leaders.map(leader -> {
      action.accept(leader);
      return true;
    });
  }

  private void resigned() {
    resignedAt = OptionalLong.of(node.world().now());
  }

  /** Returns this node's term for a shard, whose state is then loaded unless it has no items. */
  private Optional<LeaderTerm> examine(int shard) {
    Id collection = CatalogShards.ALL.collection(shard);
    Optional<LeaderTerm> term = leaders.term(collection);
    if (term.isPresent() && !term.get().equals(examined.get(shard))) {
      if (leaders.hasItems(collection) && !leaders.with(collection, leader -> {})) {
        return Optional.empty();
      }
      examined.put(shard, term.get());
    }
    return term;
  }

  /** Makes the dry run of {@link #examine}. Even the term of a shard may be read from disk. */
  private void prefetchShard(int shard) {
    Id collection = CatalogShards.ALL.collection(shard);
    if (leaders.term(collection).filter(term -> !term.equals(examined.get(shard))).isPresent()
        && leaders.hasItems(collection)) {
      leaders.prefetch(collection);
    }
  }

  private boolean isInMemory(int shard) {
    return node.services().newLoader().isLoaded(() -> prefetchShard(shard), () -> {});
  }

  /** Examines all shards. Returns false if some are on disk; they are then examined later. */
  private boolean examineAll() {
    nextShard = 0;
    return isEnabled && examineRest();
  }

  private boolean examineRest() {
    while (nextShard < CatalogShards.COUNT) {
      int from = nextShard;
      int to = Math.min(CatalogShards.COUNT, from + ItemLoader.MAX_STATES);
      Runnable dryRun = () -> IntStream.range(from, to).forEach(this::prefetchShard);
      if (!loader.isLoaded(dryRun, this::examineRest)) {
        return false;
      }
      nextShard = to;
      IntStream.range(from, to).forEach(this::examine);
    }
    return true;
  }

  /** The consecutive shards of one arc, and the states of those that may have anything. */
  private record Run(int lastShard, List<CatalogLeader> states) {}

  /**
   * Returns the shards from that of a request on. They share one log, so the proof of leadership
   * for the request holds for all of them. The run ends before a shard that is still on disk, and
   * the sender continues there.
   */
  private Run runFrom(CatalogLeader addressed, int maxShard) {
    int first = addressed.shard();
    Optional<LeaderTerm> term = examine(first);
    int end = first + 1;
    while (end <= maxShard && term.isPresent() && continuesRun(end, term.get())) {
      end++;
    }
    int last = end - 1;
    return new Run(
        last,
        leaders.loaded().stream()
            .filter(each -> each.shard() >= first && each.shard() <= last)
            .sorted(Comparator.comparingInt(CatalogLeader::shard))
            .toList());
  }

  private boolean continuesRun(int shard, LeaderTerm term) {
    return (term.equals(examined.get(shard)) || isInMemory(shard))
        && examine(shard).equals(Optional.of(term));
  }

  /** Makes the dry run of {@link #runFrom}. */
  private void prefetchRun(Id addressed, LeaderRequest<?> request) {
    if (request instanceof Heartbeat) {
      prefetchRun(addressed, CatalogShards.COUNT - 1);
    } else if (request instanceof BlobMessage.ListBlobs list) {
      prefetchRun(addressed, list.lastShard());
    }
  }

  private void prefetchRun(Id addressed, int maxShard) {
    Optional<LeaderTerm> term = leaders.term(addressed);
    for (int shard = CatalogShards.ALL.at(addressed);
        shard <= maxShard && term.isPresent();
        shard++) {
      Id collection = CatalogShards.ALL.collection(shard);
      if (!term.get().equals(examined.get(shard))) {
        if (!leaders.term(collection).equals(term)) {
          return;
        }
        prefetchShard(shard);
      }
    }
  }

  private Result<HeartbeatAck> heartbeat(CatalogLeader addressed, Heartbeat heartbeat) {
    nodes.reported(heartbeat.node(), heartbeat.intent());
    Run run = runFrom(addressed, CatalogShards.COUNT - 1);
    BitSet known = new BitSet();
    BitSet waiting = new BitSet();
    BitSet lacking = new BitSet();
    boolean isWaiting = heartbeat.isWaiting() && !heartbeat.node().isClient();
    if (isWaiting && heartbeat.intent() == NodePlan.STAY) {
      nodes.newcomerWaits();
    }

    for (CatalogLeader each : run.states()) {
      int bit = each.shard() - addressed.shard();
      each.heartbeat(heartbeat, bit, known, waiting);
      lacking.set(
          bit, isWaiting && !each.table.isEmpty() && each.supervisor.lacksCopies(heartbeat));
    }
    return Result.ok(
        new HeartbeatAck(
            run.lastShard(),
            Bytes.of(known.toByteArray()),
            Bytes.of(waiting.toByteArray()),
            Bytes.of(lacking.toByteArray())));
  }

  private void list(
      CatalogLeader addressed, BlobMessage.ListBlobs list, OpenRequest<Listing> open) {
    Run run = runFrom(addressed, list.lastShard());
    List<Found> found = new ArrayList<>();
    run.states()
        .forEach(each -> found.addAll(each.list(list.after(), list.limit() + 1 - found.size())));
    int size = 0;
    int nameChars = 0;
    while (size < Math.min(found.size(), list.limit()) && nameChars <= MAX_PAGE_NAME_CHARS) {
      nameChars += found.get(size++).entry().names().stream().mapToInt(String::length).sum();
    }
    Listing page = new Listing(found.subList(0, size), size < found.size(), run.lastShard());
    Async.<CatalogLeader, Boolean>all(
            run.states(),
            CatalogShards.COUNT,
            each -> done -> each.whenCommitted(() -> done.accept(Result.ok(true))))
        .start(committed -> open.respond(page));
  }

  /**
   * The holders belong to the original ring; the nodes that have the files take their place. A
   * tombstone is dropped, because the blob may have been stored again after the backup. An entry
   * may be older than its names, because each arc has its own snapshot. An unreadable item stays
   * and suspends its shard, as to drop it would lose a blob silently.
   */
  private static Optional<Message> restored(Message item) {
    if (item instanceof Entry entry) {
      return Optional.of(entry.withHolders(List.of()));
    }
    if (item instanceof Name name) {
      return Optional.of(name.withStaleTarget());
    }
    return item instanceof CatalogItem.Tombstone ? Optional.empty() : Optional.of(item);
  }

  void health(HealthReport report) {
    if (!isEnabled) {
      return;
    }
    boolean isChangingLeader = isChangingLeader();
    census().report(report);
    if (!leaders.suspended().isEmpty()) {
      report.risk(
          Finding.BLOBS_UNACCOUNTED,
          "blobs are not accounted for, because a shard of their catalog is suspended");
    } else if (isChangingLeader) {
      report.risk(
          Finding.BLOBS_UNACCOUNTED,
          "blobs are not yet accounted for, because a leader of their catalog changes");
    }
  }

  /**
   * Whether this node has just handed over blobs, or knows of a shard that no other node leads and
   * that it does not serve. A shard that is still on disk is not served.
   */
  private boolean isChangingLeader() {
    Id self = node.ring().self().id();
    boolean isUnserved = false;
    for (ArcStatus status : node.records().arcs()) {
      isUnserved |= status.leader().orElse(self).equals(self) && !serves(status.arc());
    }
    return isUnserved
        || resignedAt.stream().anyMatch(at -> node.world().now() - at < HAND_OVER.toNanos());
  }

  /** Loads the shards of an arc once in each term, and returns whether this node serves all. */
  private boolean serves(Arc arc) {
    int near = CatalogShards.ALL.at(arc.from());
    int first =
        arc.contains(CatalogShards.ALL.collection(near)) ? near : (near + 1) % CatalogShards.COUNT;
    if (!arc.contains(CatalogShards.ALL.collection(first))) {
      return true;
    }
    Optional<LeaderTerm> term = isInMemory(first) ? examine(first) : Optional.empty();
    if (term.isPresent() && term.equals(servedArcs.find(arc))) {
      return true;
    }
    boolean servesAll =
        examineAll() && CatalogShards.ALL.in(arc).allMatch(shard -> examine(shard).isPresent());
    if (servesAll) {
      term.ifPresent(current -> servedArcs.putNewest(arc, current));
    }
    return servesAll;
  }

  private Census census() {
    Census census = new Census(hasBlobs() ? nodes.maxCopies() : 0);
    forEach(leader -> leader.supervisor.count(census));
    return census;
  }

  void metrics(MetricsSnapshot metrics) {
    Census census = census();
    int entries = leaders.loaded().stream().mapToInt(each -> each.table.entries().size()).sum();
    metrics
        .gauge("blobs.catalog.entries", entries)
        .gauge("blobs.under.replicated", census.underReplicated())
        .gauge("blobs.unavailable", census.unavailable());
  }

  void checkInvariants() {
    leaders.loaded().forEach(leader -> leader.table.checkInvariants());
  }
}
