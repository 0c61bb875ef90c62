package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.NodePlan;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.blobs.protocol.Observations.Observation;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which nodes keep the copies of one blob, from the reports that the leader of the blob
 * catalog has received in its term. All times are those of {@link World#now}.
 */
final class CopyPlacement {
  /** The timeout for a node's report while its copy is awaited. */
  private static final long RESPONSE_TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** A holder is asked for a report if its heartbeat is this old, before the heartbeat expires. */
  private static final long OVERDUE = BlobsConfig.REPORT_INTERVAL.plusSeconds(1).toNanos();

  /** A put whose origin has not polled for this long is abandoned. */
  private static final long PUT_TIMEOUT = Duration.ofSeconds(20).toNanos();

  private final World world;
  private final BlobsConfig config;
  private final NodeStates nodes;
  private final Observations observations;
  private final long createdAt;

  /** The nodes that failed to store a copy, and are not asked again for a while. */
  private final Map<Peer, Observation> passedOver = new BoundedMap<>(BlobMessage.MAX_PEERS);

  /** The node that last had a complete copy without being a holder, and when. */
  private Optional<Peer> spareSource = Optional.empty();

  private long spareSourceAt;

  /** The largest number of copies that a running put has asked for; zero without a put. */
  private int putCopies;

  /** Whether the latest plan had no node that could take the place of a holder. */
  private boolean hasNoSpare;

  private long putStartedAt;
  private long putPolledAt;

  CopyPlacement(World world, BlobsConfig config, NodeStates nodes) {
    this.world = world;
    this.config = config;
    this.nodes = nodes;
    observations = new Observations(world, nodes);
    createdAt = world.now();
    putStartedAt = world.now();
    putPolledAt = world.now();
  }

  /** Records a holder's report, and returns whether its state has changed. */
  boolean reported(long ticket, CopyState state, NodeReport report) {
    return observations.reported(ticket, state, report);
  }

  void foundSource(Peer node) {
    spareSource = Optional.of(node);
    spareSourceAt = world.now();
  }

  void putBegan(BlobMessage.Put put) {
    putStartedAt = world.now();
    passedOver.clear();
    putPolled(put);
  }

  void putPolled(BlobMessage.Put put) {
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

  /** Returns whether a new holder would be for a put that takes more space, and not a repair. */
  boolean isGrowing(Entry entry) {
    return !entry.isPublished() || (isPutting() && putCopies > entry.copies());
  }

  boolean isAbandoned() {
    return world.now() - putPolledAt > PUT_TIMEOUT;
  }

  /**
   * Returns whether the blob has exactly the wanted copies. An invisible blob wants none, but needs
   * supervision until it is published or expires.
   */
  boolean isSettled(Entry entry) {
    return entry.isPublished()
        && !isPutting()
        && entry.holders().size() == entry.copies()
        && entry.holders().stream().allMatch(each -> each.wasComplete() && !each.isSilent())
        && confirmedCopies(entry) == entry.copies();
  }

  /**
   * Returns the holders that the blob should have now. A holder that was ever complete stays until
   * enough others are confirmed, however long it is silent.
   */
  List<Holder> plan(Entry entry, PlacementCandidates candidates) {
    int wanted = Math.max(entry.copies(), isPutting() ? putCopies : 0);
    if (wanted == 0) {
      return entry.holders();
    }
    nodes.surveyIfFewerThan(wanted);
    hasNoSpare = eligible(entry.holders(), candidates).findAny().isEmpty();
    List<Holder> confirmed = entry.holders().stream().filter(observations::isConfirmed).toList();
    boolean mayLeave = confirmed.size() >= achievable(wanted);
    // A first put records its complete copies in one change.
    boolean isEarly = !entry.isPublished() && confirmed.size() < wanted && hasCopyUnderWay(entry);
    List<Holder> holders = new ArrayList<>();
    for (Holder holder :
        confirmed.size() >= wanted ? confirmed.subList(0, wanted) : entry.holders()) {
      Observation last = observations.of(holder);
      if ((last.is(CopyState.COMPLETE) && !isEarly) || holder.wasComplete()) {
        if (!mayLeave || nodes.intent(holder.node()) != NodePlan.LEAVE) {
          holders.add(new Holder(holder.node(), holder.ticket(), true, isSilent(holder)));
        }
      } else if (isExpected(holder)) {
        holders.add(holder);
      } else {
        passedOver.put(holder.node(), new Observation(last.state(), world.now()));
      }
    }
    if (!sources(entry).isEmpty()) {
      recruit(holders, wanted, candidates);
    }
    return holders;
  }

  private void recruit(List<Holder> holders, int wanted, PlacementCandidates candidates) {
    boolean isUrgent =
        isPutting()
            || (holders.stream().anyMatch(each -> nodes.intent(each.node()) == NodePlan.STOP)
                && holders.stream().filter(this::isDependable).count() < majority(wanted));
    Predicate<Holder> counts = isUrgent ? this::isDependable : this::isExpected;
    List<Peer> counted = holders.stream().filter(counts).map(Holder::node).toList();
    if (counted.size() >= wanted) {
      return;
    }
    forgive(!isPutting() && eligible(holders, candidates).findAny().isEmpty());
    Stream<Peer> best = candidates.bestFirst(eligible(holders, candidates).toList(), counted);
    for (Peer node : best.limit(wanted - counted.size()).toList()) {
      if (holders.size() == CatalogItem.MAX_HOLDERS) {
        holders.stream().filter(counts.negate()).findFirst().ifPresent(holders::remove);
      }
      holders.add(newHolder(node, false));
    }
  }

  /**
   * Gives nodes another chance after the repair delay, or sooner if the blob has no other. A failed
   * download is final for a put, which would otherwise try the same nodes in turn for ever.
   */
  private void forgive(boolean isLastResort) {
    passedOver
        .values()
        .removeIf(each -> {
          boolean isSoon = isLastResort && !each.is(CopyState.NO_SPACE);
          return !(isPutting() && each.is(CopyState.FAILED))
              && age(each) > (isSoon ? RESPONSE_TIMEOUT : config.repairDelay().toNanos());
        });
  }

  Holder newHolder(Peer node, boolean wasComplete) {
    return new Holder(node, world.random().nextLong(1, Long.MAX_VALUE), wasComplete, false);
  }

  private Stream<Peer> eligible(List<Holder> holders, PlacementCandidates candidates) {
    return spares(holders, candidates).filter(node -> !passedOver.containsKey(node));
  }

  private Stream<Peer> spares(List<Holder> holders, PlacementCandidates candidates) {
    return candidates.nodes().stream()
        .filter(nodes::stays)
        .filter(node -> holders.stream().noneMatch(each -> each.node().id().equals(node.id())));
  }

  /** Forgets the reports of former holders. */
  void prune(Entry entry) {
    observations.retain(entry.holders());
  }

  private static int majority(int copies) {
    return copies / 2 + 1;
  }

  /** Limits a number of copies to the live nodes that stay. */
  private int achievable(int copies) {
    return Math.max(1, Math.min(copies, nodes.staying()));
  }

  /** Limits the copies of a put to the size of the ring, which absent members do not reduce. */
  private int required(int copies) {
    return nodes.isSmallRing() && nodes.staying() < copies
        ? Math.min(copies, nodes.maxCopies())
        : copies;
  }

  /**
   * Returns the copies that a put needs now: all that it can get, and at least a majority if it
   * accepts that. A lack of space for this blob is no reason for fewer, since the repair would then
   * exceed the share of its token. A large ring has spare nodes.
   */
  private long needed(BlobMessage.Put put, long possible) {
    int required = required(put.copies());
    return put.acceptsMajority() && nodes.isSmallRing() && !hasMetFullNode()
        ? Math.max(majority(required), Math.min(required, possible))
        : required;
  }

  private long possible(Entry entry, PlacementCandidates candidates) {
    return entry.holders().stream().filter(this::isDependable).count()
        + eligible(entry.holders(), candidates).count();
  }

  private boolean hasMetFullNode() {
    return passedOver.values().stream().anyMatch(each -> each.is(CopyState.NO_SPACE));
  }

  /** Returns whether enough holders have confirmed their copies since the latest put began. */
  boolean isStored(
      Entry entry, BlobMessage.Put put, Supplier<Optional<PlacementCandidates>> candidates) {
    long stored =
        entry.holders().stream()
            .filter(observations::isConfirmed)
            .filter(holder -> observations.hasReportedSince(holder, putStartedAt))
            .count();
    return stored >= required(put.copies())
        || candidates
            .get()
            .filter(nearby -> stored >= needed(put, possible(entry, nearby)))
            .isPresent();
  }

  /** Returns the failure of a put for which too few nodes remain. */
  Optional<Failure> obstacle(Entry entry, BlobMessage.Put put, PlacementCandidates candidates) {
    long possible = possible(entry, candidates);
    long needed = needed(put, possible);
    if (possible >= needed
        || (world.now() - putStartedAt < RESPONSE_TIMEOUT && nodes.awaitsSurvey(put.copies()))) {
      return Optional.empty();
    }
    Failure.Kind kind = Failure.Kind.UNAVAILABLE;
    String reason =
        "only %d of the required %d nodes can store the blob; ".formatted(possible, needed);
    if (!nodes.isSmallRing() && candidates.nodes().size() < needed) {
      reason += "copies stay within one leaf set. Ask for fewer, or raise ring.leaf-set-size";
    } else if (hasMetFullNode()) {
      kind = Failure.Kind.NO_SPACE;
      reason +=
          "free disk space, of which the blobs of one token get three quarters, or ask"
              + " for fewer copies";
    } else {
      reason +=
          "the others are down, cannot write to their disks, or cannot download it from"
              + " this node. See 'kringle status', add a node, or ask for fewer copies";
    }
    return Optional.of(Failure.of(kind, reason));
  }

  /** Returns the number of synced copies that live nodes, which stay, have recently reported. */
  int confirmedCopies(Entry entry) {
    return (int) entry.holders().stream().filter(observations::isConfirmed).count();
  }

  /** Returns the number of copies that probably exist on live nodes, up to the wanted number. */
  int believedCopies(Entry entry) {
    return (int)
        entry.holders().stream().filter(observations::isBelieved).limit(entry.copies()).count();
  }

  /** Returns whether the blob can do without a copy on a node that is not a holder. */
  boolean hasEnoughCopies(Entry entry) {
    return confirmedCopies(entry) >= achievable(entry.copies());
  }

  /** Returns whether no live node has a copy. Without holders, any node may yet report one. */
  boolean isUnavailable(Entry entry) {
    return believedCopies(entry) == 0 && !(entry.holders().isEmpty() && nodes.isCurrent(createdAt));
  }

  /** Returns whether less than a majority of the copies is confirmed, and more are on their way. */
  boolean awaitsMajority(Entry entry) {
    return !hasMajority(entry) && hasCopyUnderWay(entry);
  }

  boolean hasMajority(Entry entry) {
    return confirmedCopies(entry) >= majority(entry.copies());
  }

  private boolean hasCopyUnderWay(Entry entry) {
    return entry.holders().stream()
        .anyMatch(each -> isDependable(each) && !observations.isConfirmed(each));
  }

  /** Returns whether the blob lacks a copy that some node is making, or can make. */
  boolean isRepairing(Entry entry, Supplier<Optional<PlacementCandidates>> candidates) {
    if (hasEnoughCopies(entry)) {
      return false;
    }
    if (sources(entry).isEmpty()) {
      return entry.holders().stream().anyMatch(this::mayReturn);
    }
    return (hasCopyUnderWay(entry)
        || candidates
            .get()
            .map(nearby -> spares(entry.holders(), nearby).anyMatch(n -> canCopy(entry, n)))
            .orElse(true));
  }

  /** An overloaded node is taken for dead, and returns with its copy moments later. */
  private boolean mayReturn(Holder holder) {
    long gone = nodes.goneFor(holder.node());
    return holder.wasComplete()
        && gone > 0
        && gone < config.repairDelay().toNanos()
        && !nodes.isSuperseded(holder.node());
  }

  /** A node that was passed over for silence or a failed download may just have been busy. */
  private boolean canCopy(Entry entry, Peer node) {
    Observation last = passedOver.get(node);
    return last == null
        || (!last.is(CopyState.NO_SPACE)
            && entry.holders().stream()
                .anyMatch(each -> !isSilent(each) && observations.isIntact(each)));
  }

  /** Returns the nodes that probably have all, or nearly all, pieces. */
  List<Peer> sources(Entry entry) {
    Stream<Peer> holders =
        entry.holders().stream()
            .filter(holder -> holder.wasComplete() && !isSilent(holder))
            .map(Holder::node);
    Stream<Peer> spare = spareSource.filter(node -> nodes.isCurrent(spareSourceAt)).stream();
    return Stream.concat(holders, spare).distinct().toList();
  }

  /**
   * Returns whether the leader is waiting for a report of this holder. One that is at work reports
   * its progress by itself, and is asked only before it would count as silent.
   */
  boolean awaitsReport(Holder holder) {
    Observation last = observations.of(holder);
    return (isPutting() && !observations.hasReportedSince(holder, putStartedAt))
        || last.state().isEmpty()
        || observations.isAbsent(holder)
        || age(last)
            > (observations.isConfirmed(holder) && !isPutting() ? OVERDUE : RESPONSE_TIMEOUT / 2);
  }

  /** Whether a holder has a copy or will probably get one, and so needs no replacement yet. */
  private boolean isExpected(Holder holder) {
    Observation last = observations.of(holder);
    return !isSilent(holder)
        && nodes.intent(holder.node()) != NodePlan.LEAVE
        && !last.is(CopyState.NO_SPACE)
        && !last.is(CopyState.FAILED);
  }

  /** Whether a holder is expected, and does not need the benefit of the repair delay for that. */
  private boolean isDependable(Holder holder) {
    return isExpected(holder)
        && nodes.stays(holder.node())
        && !(holder.wasComplete() && observations.isAbsent(holder));
  }

  boolean isSilent(Holder holder) {
    Observation last = observations.of(holder);
    // A new term does not restart the delay of a node whose departure this node has seen.
    long silence =
        last.state().isEmpty() ? Math.max(age(last), nodes.goneFor(holder.node())) : age(last);
    if (silence > config.repairDelay().toNanos()
        || (holder.isSilent() && last.state().isEmpty())
        || nodes.isSuperseded(holder.node())
        || nodes.isReplaceable(holder.node())) {
      return true;
    }
    if (holder.wasComplete() && !isPutting()) {
      return false;
    }
    if (hasNoSpare && !isPutting()) {
      // To drop a busy node and recruit it again would only add to its load.
      return nodes.isGone(holder.node());
    }
    long sincePut = isPutting() ? world.now() - putStartedAt : silence;
    return Math.min(silence, sincePut) > RESPONSE_TIMEOUT || nodes.isGone(holder.node());
  }

  private long age(Observation observation) {
    return world.now() - observation.at();
  }
}
