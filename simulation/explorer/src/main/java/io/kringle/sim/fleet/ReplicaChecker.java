package io.kringle.sim.fleet;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.placement.Zones;
import io.kringle.testkit.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Checks the availability and the consistency of the replicas of all nodes in a simulation. */
public record ReplicaChecker(Fleet ring, SimulatedNetwork network) {

  private record Replica(Peer at, SimulatedMachine node, ArcStatus status) {
    List<ArcStorage.StoredRecord> records() {
      return node.storage().scan(status.arc(), Optional.empty(), Integer.MAX_VALUE);
    }

    /** Returns a key whose entry in the key index does not match its record. */
    Optional<String> misindexed(Codec codec) {
      Map<String, Long> index = new TreeMap<>();
      node.storage().index("", "", (key, until) -> index.put(key, until) == null);
      for (ArcStorage.StoredRecord row : records()) {
        Optional<Long> entry = Optional.ofNullable(index.remove(row.key()));
        Optional<Stored> stored = RecordChecksum.open(codec, row.record());
        if (stored.isPresent()
            && !stored.filter(Stored::isInKeyIndex).map(Stored::indexedUntil).equals(entry)) {
          return Optional.of(row.key());
        }
        for (String each : stored.map(Stored::indexEntries).orElse(List.of())) {
          Optional<Long> until =
              Optional.ofNullable(index.remove(IndexEntries.key(each, row.key())));
          if (!stored.map(Stored::entriesUntil).equals(until)) {
            return Optional.of(row.key());
          }
        }
      }
      boolean areKeysStale = index.remove(StorageKeys.STALE) != null;
      boolean areEntriesStale = index.remove(StorageKeys.STALE_ENTRIES) != null;
      return index.keySet().stream()
          .filter(key -> !(key.startsWith(IndexEntries.PREFIX) ? areEntriesStale : areKeysStale))
          .map(key -> key.startsWith(IndexEntries.PREFIX) ? IndexEntries.recordOf(key) : key)
          .filter(key -> status.arc().contains(Id.ofKey(key)))
          .findFirst();
    }

    boolean isLeading() {
      return status.leader().filter(at.id()::equals).isPresent();
    }
  }

  private static List<Replica> of(List<SimulatedMachine> processes) {
    List<Replica> replicas = new ArrayList<>();
    for (SimulatedMachine process : processes) {
      process.arcs().forEach(arc -> replicas.add(new Replica(process.self(), process, arc)));
    }
    return replicas;
  }

  /**
   * Returns a test for whether a node can expect prompt responses now. That requires, for every
   * arc, a majority that is awake, has disk space, and is connected in both directions among itself
   * and to the node. Reads and deletes need no space, but the test does not distinguish them.
   */
  public Predicate<SimulatedMachine> areWithinReach() {
    Map<Peer, SimulatedMachine> awake = new HashMap<>();
    ring.awake().forEach(process -> awake.put(process.self(), process));
    List<ArcStatus> arcs = newest(of(ring.up()));
    return asker ->
        asker.isActive()
            && asker.isAwake()
            && arcs.stream().allMatch(arc -> isWithinReach(asker.self(), arc, awake));
  }

  private boolean isWithinReach(Peer asker, ArcStatus arc, Map<Peer, SimulatedMachine> awake) {
    List<Peer> connected = new ArrayList<>();
    for (Peer member : arc.members()) {
      if (awake.containsKey(member) && awake.get(member).disk().isBehind()) {
        // It may be or become the leader, and then delays all writes.
        return false;
      }
      boolean reachable =
          awake.containsKey(member)
              && awake.get(member).disk().takesValues()
              && areConnected(asker.id(), member.id())
              && connected.stream().allMatch(each -> areConnected(each.id(), member.id()));
      if (reachable) {
        connected.add(member);
      }
    }
    return DiskLimits.isMajority(connected.size(), arc);
  }

  private boolean areConnected(Id one, Id other) {
    return one.equals(other) || network.passes(one, other) && network.passes(other, one);
  }

  /**
   * Selects, among overlapping replicas, the one with the highest term and then the highest applied
   * index.
   */
  private static List<ArcStatus> newest(List<Replica> replicas) {
    List<ArcStatus> newest = new ArrayList<>();
    replicas.stream()
        .map(Replica::status)
        .sorted(
            Comparator.comparingLong(ArcStatus::term)
                .thenComparingLong(ArcStatus::applied)
                .reversed())
        .filter(arc -> newest.stream().noneMatch(other -> other.arc().overlaps(arc.arc())))
        .forEach(newest::add);
    return newest;
  }

  /** Describes each replica in a line. */
  public List<String> describe() {
    return of(ring.up()).stream()
        .map(replica -> replica.at() + " keeps " + replica.status())
        .toList();
  }

  /** Describes why the replicas have not converged, or returns empty if they have. */
  public Optional<String> disagreement() {
    List<Replica> all = of(ring.up());
    List<Replica> leading =
        all.stream()
            .filter(Replica::isLeading)
            .sorted(Comparator.comparing(replica -> replica.status().arc().from()))
            .toList();
    return gapOrOverlap(leading)
        .or(() -> leading.stream().flatMap(one -> unequal(one, all).stream()).findFirst())
        .or(() -> stray(all, leading))
        .or(() -> wrongIndex(all))
        .or(() -> leading.stream().flatMap(one -> crowded(one).stream()).findFirst());
  }

  private static Optional<String> wrongIndex(List<Replica> all) {
    Codec codec = new KryoCodec(Schemas.all());
    return all.stream()
        .flatMap(one ->
            one
                .misindexed(codec)
                .map(key -> "the key index of %s is wrong about '%s'".formatted(one.at(), key))
                .stream())
        .findFirst();
  }

  private static Optional<String> crowded(Replica leader) {
    RingView view = leader.node().stack().ring();
    List<Peer> members = leader.status().members();
    long zones = members.stream().map(view::zoneOf).distinct().count();
    return zones >= Math.min(members.size(), Zones.countNear(view))
        ? Optional.empty()
        : Optional.of("the replicas are in fewer zones than they could be: " + leader.status());
  }

  private static Optional<String> gapOrOverlap(List<Replica> leading) {
    if (leading.isEmpty()) {
      return Optional.of("no arc (key range) of the ring has a Raft leader");
    }
    if (leading.size() == 1) {
      ArcStatus only = leading.get(0).status();
      return only.arc().isCircle() ? Optional.empty() : Optional.of("no leader except " + only);
    }
    for (int i = 0; i < leading.size(); i++) {
      Replica one = leading.get(i);
      Replica next = leading.get((i + 1) % leading.size());
      if (!one.status().arc().to().equals(next.status().arc().from())) {
        return Optional.of(
            "the key ranges of two neighbouring leaders do not meet exactly: %s leads %s, but %s leads %s"
                .formatted(one.at(), one.status().arc(), next.at(), next.status().arc()));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> unequal(Replica leader, List<Replica> all) {
    ArcStatus status = leader.status();
    for (Peer member : status.members()) {
      Optional<Replica> replica =
          all.stream()
              .filter(each -> each.at().equals(member) && each.status().arc().equals(status.arc()))
              .findFirst();
      if (replica.isEmpty()) {
        return Optional.of(
            member + " is listed as a member of a Raft group, but has no replica of it: " + status);
      }
      if (replica.get().status().applied() != status.applied()) {
        return Optional.of(
            "the replicas on %s and %s have applied different numbers of Raft log entries for the key range %s"
                .formatted(leader.at(), member, status.arc()));
      }
      Optional<String> different = difference(leader.records(), replica.get().records());
      if (different.isPresent()) {
        return different.map(key ->
            "the replicas on %s and %s disagree about the contents of %s, for example about the key '%s'"
                .formatted(leader.at(), member, status.arc(), key));
      }
    }
    return status.learners().isEmpty()
        ? Optional.empty()
        : Optional.of(
            status.learners()
                + " are new replicas that are still copying the data of the key range "
                + status.arc());
  }

  /** Returns a key whose records differ, if there is one. */
  private static Optional<String> difference(
      List<ArcStorage.StoredRecord> some, List<ArcStorage.StoredRecord> others) {
    if (some.equals(others)) {
      return Optional.empty();
    }
    List<ArcStorage.StoredRecord> only = new ArrayList<>(some);
    only.removeAll(others);
    List<ArcStorage.StoredRecord> missing = new ArrayList<>(others);
    missing.removeAll(some);
    only.addAll(missing);
    return only.stream().findFirst().map(ArcStorage.StoredRecord::key);
  }

  private static Optional<String> stray(List<Replica> all, List<Replica> leading) {
    return all.stream()
        .filter(replica ->
            leading.stream()
                .noneMatch(leader ->
                    leader.status().arc().equals(replica.status().arc())
                        && leader.status().members().contains(replica.at())))
        .findFirst()
        .map(stray ->
            stray.at()
                + " still keeps a replica of a key range, although it is not a member of that"
                + " range's Raft group: "
                + stray.status());
  }
}
