package io.kringle.replication.indexes;

import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.KeyScan;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals.Demand;
import io.kringle.replication.indexes.SecondaryIndexMessage.CatalogReply;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.KeyWalk;
import io.kringle.replication.records.ProposedRecord;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Brings the indexes of one key range (arc) in line with the catalog, at its leader: it adopts the
 * definitions, and then rewrites the older records of their maps a chunk at a time.
 *
 * <p>Invariant: a pass reads the keys only while no change of the indexes is pending. A record that
 * it does not find is therefore written later, and gets its entries then.
 */
final class IndexBuilder {
  private static final int CHUNK_RECORDS = 256;
  private static final int MAX_WAITING = 1_024;

  /** An upper bound of the encoded marks. */
  private static final int MARK_BYTES = 4 * IndexCatalog.MAX_BYTES;

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Reply COMMITTED = new CatalogReply(true);

  private final ArcLeader leader;
  private final Replica replica;
  private final Overlay overlay;
  private final IndexCatalog catalog;

  /** Those who need a read of the catalog that has not begun yet. */
  private List<Consumer<Optional<Reply>>> waiting = new ArrayList<>();

  private boolean isAdopting;
  private boolean isBuilding;
  private boolean hasEnded;
  private Timer timer = Timer.NONE;

  IndexBuilder(ArcLeader leader, IndexCatalog catalog) {
    this.leader = leader;
    this.replica = leader.replica;
    this.overlay = leader.overlay;
    this.catalog = catalog;
  }

  /** Adopts the catalog as it is now or later; {@code done} gets the reason if that has failed. */
  void adopt(Consumer<Optional<Reply>> done) {
    if (waiting.size() >= MAX_WAITING) {
      done.accept(Optional.of(new ClientMessage.Busy()));
    } else {
      waiting.add(done);
      adoptNext();
    }
  }

  private void adoptNext() {
    if (isAdopting || waiting.isEmpty()) {
      return;
    }
    isAdopting = true;
    List<Consumer<Optional<Reply>>> callers = waiting;
    waiting = new ArrayList<>();
    Consumer<Reply> done =
        reply -> {
          isAdopting = false;
          Optional<Reply> refusal = Optional.of(reply).filter(it -> !it.equals(COMMITTED));
          callers.forEach(each -> each.accept(refusal));
          adoptNext();
        };
    catalog.read(result -> {
      if (result instanceof Result.Ok<List<IndexDefinition>>(var declared) && !hasEnded) {
        leader.admit(replica.range().from(), () -> adopt(declared, done), done);
      } else {
        done.accept(ClientMessage.NotLeader.UNKNOWN);
      }
    });
  }

  private void adopt(List<IndexDefinition> declared, Consumer<Reply> done) {
    List<ArcIndex> next = ArcIndex.adopting(overlay.marks().indexes(), declared);
    if (next.equals(overlay.marks().indexes()) && !isChanging()) {
      done.accept(COMMITTED);
    } else {
      leader
          .proposals
          .refusal(Demand.NONE, FairShare.ANONYMOUS, 1)
          .ifPresentOrElse(done, () -> commit(next, Demand.NONE, done));
    }
  }

  private boolean isChanging() {
    return !overlay.marks().indexes().equals(replica.marks().indexes());
  }

  private void commit(List<ArcIndex> next, Demand demand, Consumer<Reply> done) {
    overlay.take(MARK_BYTES);
    overlay.mark(overlay.marks().with(next));
    String payer = leader.proposals.charge(demand, FairShare.ANONYMOUS, 1, 0);
    leader.proposals.await(null, payer, 0, () -> COMMITTED, done);
  }

  /** Starts the next pass, unless one is running or none is due. */
  void resume() {
    if (!isBuilding && unfinished().isPresent()) {
      isBuilding = true;
      pause(Duration.ZERO);
    }
  }

  /** The pass that is furthest behind goes first, so that those of one map catch up and join. */
  private Optional<ArcIndex> unfinished() {
    return replica.marks().indexes().stream()
        .filter(index -> index.cursor().isPresent())
        .min(Comparator.comparing(index -> index.cursor().orElseThrow(), KeyScan.ORDER));
  }

  private void pause(Duration time) {
    if (!hasEnded) {
      timer = replica.node.world.after(time, this::step);
    }
  }

  /** Pauses for as long as a chunk has taken, so that it slows down when requests need the node. */
  private void step() {
    long begun = replica.node.world.now();
    Consumer<Reply> done =
        reply ->
            pause(
                reply.equals(COMMITTED)
                    ? Duration.ofNanos(Math.min(MAX_PAUSE_NANOS, replica.node.world.now() - begun))
                    : RETRY_DELAY);
    leader.inAnyOrder(
        0, this::dryRun, () -> leader.admit(replica.range().from(), () -> build(done), done), done);
  }

  private KeyWalk walk(List<String> keys) {
    return new KeyWalk(replica, replica.range(), CHUNK_RECORDS, false, (key, _) -> keys.add(key));
  }

  private void dryRun(StorageReader reader) {
    unfinished()
        .ifPresent(index ->
            walk(new ArrayList<>()).dryRun(reader, prefix(index), index.cursor().orElseThrow()));
  }

  private static String prefix(ArcIndex index) {
    return index.definition().map() + '/';
  }

  private void build(Consumer<Reply> done) {
    ArcIndex index = unfinished().orElse(null);
    if (index == null) {
      isBuilding = false;
      return;
    }
    Demand demand = index.isDropped() ? Demand.NONE : Demand.DATA;
    if (isChanging() || leader.proposals.refusal(demand, FairShare.ANONYMOUS, 1).isPresent()) {
      done.accept(new ClientMessage.Busy());
      return;
    }
    List<String> keys = new ArrayList<>();
    KeyWalk walk = walk(keys);
    Optional<String> cursor = walk.run(prefix(index), index.cursor().orElseThrow());
    if (walk.isDamaged() || !keys.stream().allMatch(key -> reindex(key, demand))) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    List<ArcIndex> next = new ArrayList<>(overlay.marks().indexes());
    next.replaceAll(each ->
        each.definition().map().equals(index.definition().map()) ? each.after(keys, cursor) : each);
    next.removeIf(each -> each.isDropped() && each.cursor().isEmpty());
    commit(next, demand, done);
  }

  /** Returns false if the record is corrupt. After a pending split, the other half has the key. */
  private boolean reindex(String key, Demand demand) {
    Id id = Id.ofKey(key);
    if (!overlay.covers(id)) {
      return true;
    }
    Optional<ProposedRecord> record = ProposedRecord.read(leader, id, key);
    if (record.filter(ProposedRecord::reindex).isPresent()) {
      leader.proposals.charge(demand, FairShare.ANONYMOUS, 0, 0);
    }
    return record.isPresent();
  }

  /** Rewrites a record whose entries are not those of its value, and returns whether it was one. */
  boolean mend(Id id, String key) {
    return leader.isSettled()
        && leader.leadership.mayPropose()
        && overlay.covers(id)
        && unfinished().isEmpty()
        && !isChanging()
        && ProposedRecord.read(leader, id, key).filter(ProposedRecord::reindex).isPresent();
  }

  void end() {
    hasEnded = true;
    timer.cancel();
  }
}
