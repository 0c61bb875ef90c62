package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which nodes keep the durable copies of one blob, from the reports that the catalog's
 * leader has received in its term. All times are those of {@link World#now}.
 */
final class Placement {
  /** The timeout for a node's report while its copy is awaited. */
  private static final long RESPONSE_TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** A put whose origin has not polled for this long is abandoned. */
  private static final long PUT_TIMEOUT = Duration.ofSeconds(20).toNanos();

  private final World world;
  private final BlobsConfig config;
  private final Predicate<Id> isLeaving;
  private final Predicate<Id> isFailed;

  /** The latest report of each holder, by ticket. The state is empty before the first. */
  private final Map<Long, Observation> observations = new HashMap<>();

  /**
   * The nodes that failed to store a copy. They are not asked again until the repair delay ends.
   */
  private final Map<Id, Observation> passedOver = new BoundedMap<>(BlobMessage.MAX_PEERS);

  /** The node that last had a complete copy without being a holder, and when. */
  private Optional<Peer> spareSource = Optional.empty();

  private long spareSourceAt;

  /** The largest number of copies that a running put has asked for; zero without a put. */
  private int putCopies;

  private long putStartedAt;
  private long putPolledAt;

  private record Observation(Optional<CopyState> state, long at) {
    boolean is(CopyState expected) {
      return state.equals(Optional.of(expected));
    }
  }

  Placement(World world, BlobsConfig config, Predicate<Id> isLeaving, Predicate<Id> isFailed) {
    this.world = world;
    this.config = config;
    this.isLeaving = isLeaving;
    this.isFailed = isFailed;
    putStartedAt = world.now();
    putPolledAt = world.now();
  }

  /** Records a holder's report, and returns whether its state has changed. */
  boolean reported(long ticket, CopyState state) {
    Observation before = observations.put(ticket, new Observation(Optional.of(state), world.now()));
    return before == null || !before.is(state);
  }

  void foundSource(Peer node) {
    spareSource = Optional.of(node);
    spareSourceAt = world.now();
  }

  void putPolled(BlobMessage.Put put) {
    if (put.manifest().isPresent()) {
      putStartedAt = world.now();
      passedOver.clear();
    }
    putCopies = Math.max(isPutting() ? putCopies : 0, put.copies());
    putPolledAt = world.now();
    foundSource(put.origin());
  }

  void putEnded() {
    putCopies = 0;
  }

  boolean isPutting() {
    return putCopies > 0 && !isAbandoned();
  }

  boolean isAbandoned() {
    return world.now() - putPolledAt > PUT_TIMEOUT;
  }

  /** Returns whether the blob has exactly the wanted copies, as far as the leader knows. */
  boolean isSettled(Entry entry) {
    return !isPutting()
        && entry.holders().size() == entry.copies()
        && entry.holders().stream().allMatch(each -> each.wasComplete() && !each.isSilent())
        && entry.holders().stream().allMatch(each -> isAvailable(each) && isExpected(each));
  }

  /**
   * Returns the holders that the blob should have now. A holder that was ever complete stays until
   * enough others are complete, however long it is silent.
   */
  List<Holder> plan(Entry entry, Candidates candidates) {
    int wanted = Math.max(entry.copies(), isPutting() ? putCopies : 0);
    if (wanted == 0) {
      return entry.holders();
    }
    passedOver.values().removeIf(each -> age(each) > config.repairDelay().toNanos());
    List<Holder> complete = entry.holders().stream().filter(this::isComplete).toList();
    boolean mayLeave = complete.size() >= achievable(wanted, candidates);
    List<Holder> holders = new ArrayList<>();
    for (Holder holder :
        complete.size() >= wanted ? complete.subList(0, wanted) : entry.holders()) {
      if (observation(holder).is(CopyState.COMPLETE) || holder.wasComplete()) {
        if (!mayLeave || !isLeaving.test(holder.node().id())) {
          holders.add(new Holder(holder.node(), holder.ticket(), true, isSilent(holder)));
        }
      } else if (isExpected(holder)) {
        holders.add(holder);
      } else {
        passedOver.put(holder.node().id(), new Observation(observation(holder).state, world.now()));
      }
    }
    if (!sources(entry).isEmpty()) {
      recruit(holders, wanted, candidates);
    }
    return holders;
  }

  private void recruit(List<Holder> holders, int wanted, Candidates candidates) {
    List<Peer> expected = holders.stream().filter(this::isExpected).map(Holder::node).toList();
    Stream<Peer> best = candidates.bestFirst(eligible(holders, candidates).toList(), expected);
    for (Peer node : best.limit(Math.max(0, wanted - expected.size())).toList()) {
      if (holders.size() == CatalogItem.MAX_HOLDERS) {
        holders.stream().filter(each -> !isExpected(each)).findFirst().ifPresent(holders::remove);
      }
      holders.add(new Holder(node, world.random().nextLong(1, Long.MAX_VALUE), false, false));
    }
  }

  private Stream<Peer> eligible(List<Holder> holders, Candidates candidates) {
    return candidates.nodes().stream()
        .filter(node -> !isLeaving.test(node.id()) && !passedOver.containsKey(node.id()))
        .filter(node -> holders.stream().noneMatch(each -> each.node().id().equals(node.id())));
  }

  /** Forgets the reports of former holders. */
  void prune(Entry entry) {
    observations.keySet().retainAll(entry.holders().stream().map(Holder::ticket).toList());
  }

  /** Limits a number of copies to the size of the ring. */
  private long achievable(int copies, Candidates candidates) {
    long nodes = candidates.nodes().stream().filter(node -> !isLeaving.test(node.id())).count();
    return Math.max(1, Math.min(copies, nodes));
  }

  /** Returns whether enough holders have confirmed their copies since the latest put began. */
  boolean isStored(Entry entry, int copies, Candidates candidates) {
    return entry.holders().stream()
            .filter(holder -> isComplete(holder) && observation(holder).at - putStartedAt >= 0)
            .count()
        >= achievable(copies, candidates);
  }

  /** Returns the failure of a put for which too few nodes remain. */
  Optional<Failure> obstacle(Entry entry, int copies, Candidates candidates) {
    long needed = achievable(copies, candidates);
    long possible =
        entry.holders().stream().filter(this::isExpected).count()
            + eligible(entry.holders(), candidates).count();
    if (possible >= needed) {
      return Optional.empty();
    }
    String reason =
        "only %d of the required %d nodes can store the blob; ".formatted(possible, needed);
    return Optional.of(
        passedOver.values().stream().anyMatch(each -> each.is(CopyState.NO_SPACE))
            ? Failure.of(Failure.Kind.NO_SPACE, reason + "free disk space, or ask for fewer copies")
            : Failure.of(
                Failure.Kind.UNAVAILABLE,
                reason + "the others do not respond, or cannot download it from this node"));
  }

  /** Returns the number of holders that are believed to have all pieces. */
  long available(Entry entry) {
    return entry.holders().stream().filter(this::isAvailable).count();
  }

  /** Returns the nodes that probably have all, or nearly all, pieces. */
  List<Peer> sources(Entry entry) {
    Stream<Peer> holders =
        entry.holders().stream()
            .filter(holder -> holder.wasComplete() && !isSilent(holder))
            .map(Holder::node);
    Stream<Peer> spare = spareSource.filter(node -> isRecent(spareSourceAt)).stream();
    return Stream.concat(holders, spare).distinct().toList();
  }

  /** Returns whether the leader is waiting for a report of this holder. */
  boolean awaitsReport(Holder holder) {
    Observation last = observation(holder);
    return !last.is(CopyState.COMPLETE) || !isRecent(last.at) || isPutting();
  }

  /** Whether a holder has recently confirmed all pieces, and intends to keep them. */
  private boolean isComplete(Holder holder) {
    Observation last = observation(holder);
    return last.is(CopyState.COMPLETE) && isRecent(last.at) && isExpected(holder);
  }

  private boolean isAvailable(Holder holder) {
    Optional<CopyState> state = observation(holder).state;
    return !isSilent(holder) && state.map(CopyState.COMPLETE::equals).orElse(holder.wasComplete());
  }

  /** Whether a holder has a copy or will probably get one, and so needs no replacement. */
  private boolean isExpected(Holder holder) {
    Observation last = observation(holder);
    return !isSilent(holder)
        && !isLeaving.test(holder.node().id())
        && !last.is(CopyState.NO_SPACE)
        && !last.is(CopyState.FAILED);
  }

  boolean isSilent(Holder holder) {
    Observation last = observation(holder);
    long silence = age(last);
    if (silence > config.repairDelay().toNanos() || (holder.isSilent() && last.state.isEmpty())) {
      return true;
    }
    if (holder.wasComplete() && !isPutting()) {
      return false;
    }
    long sincePut = isPutting() ? world.now() - putStartedAt : silence;
    return Math.min(silence, sincePut) > RESPONSE_TIMEOUT || isFailed.test(holder.node().id());
  }

  /** A holder's silence begins when this leader first looks at it. */
  private Observation observation(Holder holder) {
    return observations.computeIfAbsent(
        holder.ticket(), ticket -> new Observation(Optional.empty(), world.now()));
  }

  private long age(Observation observation) {
    return world.now() - observation.at;
  }

  private boolean isRecent(long time) {
    return world.now() - time <= 2 * config.reportInterval().toNanos() + RESPONSE_TIMEOUT / 5;
  }
}
