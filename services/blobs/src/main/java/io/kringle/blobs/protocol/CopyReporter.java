package io.kringle.blobs.protocol;

import io.kringle.Finding;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.BlobMessage.NodePlan;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.common.Alarm;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.common.Window;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Event;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Reports this node's blob copies to the blob catalog, and keeps the two in agreement. It passes
 * the changes of the disk to the {@link ShardReporter}s, renews their reports with {@link
 * Heartbeats}, and sums up what they know.
 */
final class CopyReporter {
  /** The interval between reports while the catalog or this node waits for the other. */
  static final Duration SHORT_INTERVAL = Duration.ofMillis(500);

  /** A catalog that is silent for longer than an election takes cannot have copies made. */
  static final long CATALOG_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /** The interval of the heartbeats to a distant shard that counts on no copy of this node. */
  private static final long CACHE_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

  /**
   * A change of leaders asks for hundreds of reports. Sent at once, they would queue in front of
   * records until they time out and are repeated.
   */
  private static final int MAX_REPORTS = 16;

  /** A report gives up its slot after this time, so that an unavailable arc blocks no other. */
  private static final Duration SLOT_TIME = Duration.ofMillis(250);

  private final Window reports = new Window(MAX_REPORTS);
  private final LayerContext node;
  private final NodeStates nodes;
  private final Heartbeats heartbeats;
  private final AwaitedRepairs repairs;
  private final Map<Integer, ShardReporter> shards = new TreeMap<>();
  private final long startedAt;

  final World world;
  final CatalogClient catalog;
  final LocalStore store;
  final Duties.Limits limits;
  final long session;
  final boolean isMember;

  /** When each shard with a report last had a heartbeat, or got its first copy. */
  private final Map<Integer, Long> renewedAt = new TreeMap<>();

  /** The nearby shards that have not said whether they count on this node, since it started. */
  private final BitSet unasked = new BitSet();

  /** The shards that have not yet answered the first report that they need. */
  private final BitSet unreconciled = new BitSet();

  private Timer timer = Timer.NONE;
  private NodePlan intent = NodePlan.STAY;

  /** Whether the nearby shards may remember another intent than the current one. */
  private boolean owesIntent;

  private boolean hasListed;
  private boolean hasReconciled;
  private boolean hasFirstCopies;
  private boolean isErased;

  /** When this node joined, changed its intent, or last got nearer to its first reconciliation. */
  private long progressAt;

  CopyReporter(LayerContext node, NodeStates nodes, CatalogClient catalog, LocalStore store) {
    this.node = node;
    this.nodes = nodes;
    this.catalog = catalog;
    this.store = store;
    world = node.world();
    limits = Duties.Limits.create(new CopyShares(store, this::bytesForCaches));
    session = world.random().nextLong();
    startedAt = world.now();
    repairs = new AwaitedRepairs(world);
    heartbeats = new Heartbeats(this);
    isMember = !node.ring().self().isClient();
    hasReconciled = !isMember;
  }

  Peer self() {
    return node.ring().self();
  }

  NodePlan intent() {
    return intent;
  }

  boolean isActive() {
    return node.ring().isActive();
  }

  boolean isErased() {
    return isErased;
  }

  private ShardReporter shard(int shard) {
    ShardReporter reporter = shards.get(shard);
    if (reporter == null) {
      reporter = new ShardReporter(this, shard);
      shards.put(shard, reporter);
      renewedAt.put(shard, world.now());
    }
    return reporter;
  }

  /** Reports to a shard as soon as possible, even if this node has no copies there. */
  void prompt(int shard) {
    repairs.blobsExist();
    shard(shard).prompt();
  }

  void send(int shard, Report report, Consumer<Result<Instructions>> done) {
    if (intent != NodePlan.STAY) {
      // A departing node needs fresh responses from all its shards at one time.
      catalog.report(shard, report).start(done);
      return;
    }
    reports.submit(release -> {
      Alarm slot = new Alarm(world, release);
      slot.within(SLOT_TIME);
      catalog
          .report(shard, report)
          .start(result -> {
            if (slot.isSet()) {
              slot.within(Duration.ZERO);
            }
            done.accept(result);
          });
    });
  }

  /** Reports the changes of the disk now. */
  void reportChanges() {
    reportChanges(() -> {});
  }

  private void reportChanges(Runnable then) {
    if (isActive() && !isErased) {
      store.changedShards(
          !hasListed,
          result ->
              result.proceed(
                  failure -> {},
                  changed -> {
                    onChanges(changed);
                    then.run();
                  }));
    }
  }

  private void onChanges(BitSet changed) {
    List<ShardReporter> reporters = changed.stream().mapToObj(this::shard).toList();
    if (!hasListed) {
      hasListed = true;
      unreconciled.or(changed);
      unasked.or(nearbyShards());
      if (changed.isEmpty()) {
        repairs.begin(unasked);
      }
      reporters.forEach(ShardReporter::prompt);
    } else {
      reporters.forEach(ShardReporter::reportChanges);
    }
  }

  /** Reports the changes and sends the heartbeats, now and then periodically. */
  void tick() {
    timer.cancel();
    noteFirstCopies();
    if (!isErased) {
      boolean isUrgent =
          isMember
              && isActive()
              && (!hasReconciled || repairs.isWaiting() || intent != NodePlan.STAY);
      timer = world.after(isUrgent ? SHORT_INTERVAL : BlobsConfig.REPORT_INTERVAL, this::tick);
      limits.shares().recheckWarning();
      // A heartbeat must not renew the report on a disk that cannot be checked.
      reportChanges(() -> heartbeats.send(dueShards()));
    }
  }

  /**
   * Returns the shards that count on this node or are nearby, and at most one other, so that cached
   * copies add a constant to the traffic of a node.
   */
  private BitSet dueShards() {
    BitSet due = (BitSet) unasked.clone();
    due.or(repairs.shards());
    if (owesIntent) {
      due.or(nearbyShards());
      owesIntent = intent != NodePlan.STAY;
    }
    Map.Entry<Integer, Long> oldest = null;
    for (Map.Entry<Integer, Long> each : renewedAt.entrySet()) {
      int shard = each.getKey();
      if (!hasReport(shard)) {
        continue;
      }
      if (shard(shard).hasDurableReport() || isNearby(shard)) {
        due.set(shard);
      } else if (oldest == null || each.getValue() - oldest.getValue() < 0) {
        oldest = each;
      }
    }
    if (oldest != null && world.now() - oldest.getValue() >= CACHE_INTERVAL_NANOS) {
      due.set(oldest.getKey());
      oldest.setValue(world.now());
    }
    return due;
  }

  private boolean isNearby(int shard) {
    return isMember
        && (shard == CatalogShards.ALL.at(self().id())
            || node.ring().leafSet().isInSight(CatalogShards.ALL.collection(shard)));
  }

  private BitSet nearbyShards() {
    BitSet nearby = new BitSet();
    IntStream.range(0, CatalogShards.COUNT).filter(this::isNearby).forEach(nearby::set);
    return nearby;
  }

  /** Returns whether a shard has a report that must be renewed. */
  boolean hasReport(int shard) {
    return shards.containsKey(shard) && shard(shard).hasReport();
  }

  /** Learns whether a shard has a report of this node, and whether it waits for another. */
  void acknowledged(int shard, boolean isKnown, boolean isWaiting) {
    renewedAt.replace(shard, world.now());
    boolean needsReport = isWaiting || isKnown != hasReport(shard);
    if (needsReport) {
      prompt(shard);
    }
    if (unasked.get(shard)) {
      unasked.clear(shard);
      if (needsReport) {
        unreconciled.set(shard);
      }
      progressed();
    }
  }

  /** Learns whether a node that has sent a waiting heartbeat must still wait for a shard. */
  void answered(Heartbeat waiting, int shard, boolean lacksCopies) {
    if (waiting.intent() == NodePlan.STAY) {
      repairs.answered(shard, lacksCopies);
    } else if (shards.containsKey(shard)) {
      shard(shard).stopAnswered(lacksCopies);
    }
  }

  Heartbeat heartbeat() {
    boolean isWaiting =
        switch (intent) {
          case STAY -> !repairs.shards().isEmpty();
          case STOP -> any(ShardReporter::awaitsConsent);
          case LEAVE -> false;
        };
    return new Heartbeat(self(), session, intent, isWaiting);
  }

  /** Notes that a shard has answered a report. */
  void reconciled(int shard) {
    if (unreconciled.get(shard)) {
      unreconciled.clear(shard);
      progressed();
    }
  }

  private void progressed() {
    if (!hasReconciled) {
      progressAt = world.now();
      hasReconciled = unasked.isEmpty() && unreconciled.isEmpty();
    }
  }

  void joined() {
    progressAt = world.now();
  }

  /**
   * Returns whether a starting node has yet to learn or to download its copies, or awaits the
   * repairs of others. It waits neither for a silent catalog, as during a restore, nor for a
   * download that has failed once. A node that is alone, or cannot write blobs, downloads nothing.
   */
  boolean awaitsFirstCopies() {
    noteFirstCopies();
    return hasNeighbours()
        && store.writeFault().isEmpty()
        && (repairs.isWaiting() || (hasReconciled ? !hasFirstCopies : isProgressing()));
  }

  private void noteFirstCopies() {
    hasFirstCopies = hasFirstCopies || (hasReconciled && !any(each -> each.duties.isRepairing()));
  }

  void setLeaving(boolean isLeaving) {
    // A stop has no time to hand everything over, and is never taken back.
    if (intent != NodePlan.STOP && (isLeaving || intent == NodePlan.LEAVE)) {
      announce(isLeaving ? NodePlan.LEAVE : NodePlan.STAY);
    }
  }

  void prepareStop() {
    announce(NodePlan.STOP);
  }

  private void announce(NodePlan changed) {
    intent = changed;
    owesIntent = true;
    progressAt = world.now();
    List.copyOf(shards.values()).forEach(ShardReporter::intentChanged);
    tick();
  }

  /** Returns whether a leaving node has durable copies that another node can take over. */
  boolean awaitsHandOver() {
    return hasNeighbours() && (!hasListed || any(ShardReporter::awaitsHandOver));
  }

  /** Returns whether a stopping node must wait for copies that other nodes are about to make. */
  boolean awaitsCopies() {
    return intent == NodePlan.STOP
        && hasNeighbours()
        && (hasListed ? any(ShardReporter::awaitsCopies) : isProgressing());
  }

  /** Returns false only if the catalog has just said so, or if there are no copies. */
  boolean mayHaveLastCopies() {
    return !hasListed || any(ShardReporter::mayHaveLastCopies);
  }

  private boolean any(Predicate<ShardReporter> condition) {
    return shards.values().stream().anyMatch(condition);
  }

  private boolean hasNeighbours() {
    return isActive() && !node.ring().leafSet().peers().isEmpty();
  }

  private boolean isProgressing() {
    return world.now() - progressAt < CATALOG_TIMEOUT_NANOS;
  }

  /** Deletes the copies of a node that has left, except those that may exist nowhere else. */
  void erase(Runnable done) {
    if (isErased) {
      done.run();
      return;
    }
    isErased = true;
    List<BlobId> deleted = new ArrayList<>();
    int kept = 0;
    for (ShardReporter each : shards.values()) {
      boolean keepsAll = each.mayHaveLastCopies();
      for (BlobId id : each.ids()) {
        if (keepsAll || each.retention.isUnlisted(id)) {
          kept++;
        } else {
          deleted.add(id);
        }
      }
    }
    if (kept > 0) {
      world.report(Event.of("blobs-left-behind").with("count", kept));
    }
    store.erase(deleted, done);
  }

  /** On a disk that also has the store, caches give way by this much earlier than blobs. */
  private long bytesForCaches() {
    return node.services().storage().space() instanceof StorageSpace.Disk
        ? StorageSpace.compactionBytes(node.services().storage().storedBytes())
        : 0;
  }

  void health(HealthReport report) {
    // A distant shard may count on a copy that this node has lost, until the confirmation expires.
    boolean mayBeCountedOn = isMember && !nodes.isSmallRing() && nodes.isCurrent(startedAt);
    long unmet = shards.values().stream().mapToLong(each -> each.duties.unmet()).sum();
    if (!hasReconciled || mayBeCountedOn) {
      report.risk(
          Finding.BLOBS_UNACCOUNTED,
          "blobs on this node have not yet been compared with their catalog");
    } else if (unmet > 0) {
      report.risk(
          Finding.BLOB_COPIES_MISSING,
          "blobs of which this node must still make a durable copy: " + unmet);
    }
    store
        .writeFault()
        .map(WriteFault::new)
        .ifPresent(fault -> report.lastingRisk(fault.finding(), fault.describe("this node")));
    limits.shares().warning().ifPresent(text -> report.action(Finding.TOKEN_NEAR_SHARE, text));
    List<BlobId> unlisted = unlisted();
    if (!unlisted.isEmpty()) {
      report.action(
          Finding.BLOBS_UNLISTED,
          ("blobs on this node that the catalog does not list: %d, such as %s; they are deleted"
                  + " after %d days unless pinned. To keep one, restore a backup that lists it, or"
                  + " put the file blobs/ID.data of the data directory; to free it, delete its id")
              .formatted(unlisted.size(), unlisted.get(0), BlobRetention.GRACE.toDays()));
    }
  }

  int assignments() {
    return shards.values().stream().mapToInt(each -> each.duties.size()).sum();
  }

  List<BlobId> unlisted() {
    return shards.values().stream().flatMap(each -> each.retention.unlisted().stream()).toList();
  }
}
