package io.kringle.grpc.mesh;

import io.kringle.common.BoundedMap;
import io.kringle.common.KeyedRateLimiter;
import io.kringle.common.access.Grant;
import io.kringle.grpc.Flood;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.Ipv4Range;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One peer of a gRPC network that floods each message to all peers and to a topic of the ring. A
 * flood that is new to this peer goes to all neighbours except its source. Not thread-safe.
 */
public final class Mesh {
  /** The interval at which {@link #tick} must be called. */
  public static final Duration TICK = Duration.ofMillis(10);

  /** The state of a mesh, for metrics. */
  public record Stats(
      long connected, long dropped, long queuedBytes, Map<MeshCounter, Long> counters) {}

  private final MeshAddress self;
  private final GrpcSettings settings;
  private final MeshWorld world;
  private final TopicBridge bridge;
  private final RangeScan scan;
  private final Map<MeshCounter, Long> counters = new EnumMap<>(MeshCounter.class);

  /** By key; at most {@code max-neighbours}, and never this peer. */
  private final Map<String, MeshNeighbour> neighbours = new LinkedHashMap<>();

  /** The keys of the latest {@code max-uids} floods, oldest first. */
  private final Set<String> seen;

  /** By the caller's host. */
  private final KeyedRateLimiter<String> rates;

  public Mesh(MeshAddress self, GrpcSettings settings, MeshWorld world) {
    this.self = self;
    this.settings = settings;
    this.world = world;
    seen = BoundedMap.newSet(settings.maxUids());
    rates = new KeyedRateLimiter<>(settings.maxRate(), settings.maxRate());
    bridge = new TopicBridge(world, settings.maxQueueBytes());
    scan = new RangeScan(world, settings.scan().map(Ipv4Range::scanTargets).orElse(List.of()));
  }

  /** Adds the seeds and the neighbours of the previous run; the next tick dials them. */
  public void start(List<MeshAddress> remembered) {
    settings.seeds().forEach(seed -> add(MeshAddress.of(GrpcSettings.dialable(seed)), true));
    remembered.forEach(address -> add(address, false));
  }

  /** Runs the health checks, retries and scan that are due. */
  public void tick() {
    neighbours.values().stream().filter(MeshNeighbour::isForgotten).toList().forEach(this::remove);
    neighbours.values().forEach(MeshNeighbour::tick);
    bridge.tick();
    if (neighbours.size() < settings.maxNeighbours() || evictable().isPresent()) {
      scan.tick(
          neighbours.values().stream().allMatch(MeshNeighbour::isDropped),
          address -> isSelf(address) || neighbours.containsKey(address.key()),
          this::connected);
    }
  }

  /** Counts a call against the rate limit of the caller's host, and returns whether it may run. */
  public boolean admit(String host) {
    boolean isAdmitted = rates.tryTake(host, 1, world.nanos());
    if (!isAdmitted) {
      count(MeshCounter.REFUSED);
    }
    return isAdmitted;
  }

  public boolean isSelf(MeshAddress address) {
    return address.key().equals(self.key());
  }

  /** Adds a peer that knows this one; returns false if there is no room for it. */
  public boolean connected(MeshAddress address) {
    MeshNeighbour known = neighbours.get(address.key());
    if (known != null && !known.isSeed && !known.isConnected() && !known.address.equals(address)) {
      remove(known); // Its name has moved to another host.
    }
    Optional<MeshNeighbour> neighbour = add(address, false);
    neighbour.ifPresent(MeshNeighbour::heard);
    return neighbour.isPresent();
  }

  /** Like {@link #connected(MeshAddress)}, for a peer that stays only while its token is valid. */
  public boolean connected(MeshAddress address, Grant grant) {
    boolean isAdded = connected(address);
    Optional.ofNullable(neighbours.get(address.key()))
        .filter(neighbour -> !neighbour.isSeed)
        .ifPresent(neighbour -> neighbour.grant = Optional.of(grant));
    return isAdded;
  }

  /** Returns the tokens on which neighbours depend. */
  public List<Grant> grants() {
    return neighbours.values().stream().flatMap(n -> n.grant.stream()).distinct().toList();
  }

  /** Removes the neighbours that connected with a token that is no longer valid. */
  public void revoke(Grant grant) {
    for (MeshNeighbour neighbour : List.copyOf(neighbours.values())) {
      if (neighbour.grant.equals(Optional.of(grant))) {
        world.report("neighbour " + neighbour.address.name() + " is removed: its token has ended");
        remove(neighbour);
      }
    }
  }

  private Optional<MeshNeighbour> add(MeshAddress address, boolean isSeed) {
    if (!isSelf(address) && !neighbours.containsKey(address.key())) {
      if (neighbours.size() >= settings.maxNeighbours()) {
        evictable().ifPresent(this::remove);
      }
      if (neighbours.size() < settings.maxNeighbours()) {
        neighbours.put(
            address.key(), new MeshNeighbour(address, isSeed, world, settings, this::count));
      }
    }
    return Optional.ofNullable(neighbours.get(address.key()));
  }

  private Optional<MeshNeighbour> evictable() {
    return neighbours.values().stream().filter(n -> n.isDropped() && !n.isSeed).findFirst();
  }

  private void remove(MeshNeighbour neighbour) {
    neighbours.remove(neighbour.address.key());
    neighbour.remove();
  }

  /**
   * Handles a flood from a peer.
   *
   * @return {@code ACCEPTED}, {@code DUPLICATE}, {@code EXPIRED}, or {@code REFUSED} if the queue
   *     to the ring is full. A refused flood leaves no trace, so the peer can send it again
   */
  public MeshCounter received(Flood flood) {
    KeyedFlood item = KeyedFlood.of(flood);
    MeshCounter outcome;
    if (flood.hasExpired(world.now())) {
      outcome = MeshCounter.EXPIRED;
    } else if (seen.contains(item.key())) {
      outcome = MeshCounter.DUPLICATE;
    } else if (bridge.offer(item)) {
      outcome = MeshCounter.ACCEPTED;
      seen.add(item.key());
      forward(item);
    } else {
      outcome = MeshCounter.REFUSED;
    }
    count(outcome);
    return outcome;
  }

  /**
   * Handles the next message of the topic.
   *
   * @param flood empty if the message is not a flood, or was missed
   * @param isOld whether the message was published before this peer subscribed. An old flood
   *     without a deadline may be days old, so it is remembered but not forwarded
   */
  public void read(long sequence, Optional<Flood> flood, boolean isOld) {
    bridge.readUpTo(sequence);
    if (flood.isPresent()) {
      KeyedFlood item = KeyedFlood.of(flood.get());
      bridge.published(item.key());
      boolean isStale =
          item.flood().hasExpired(world.now()) || isOld && item.flood().ttl().isEmpty();
      if (seen.add(item.key()) && !isStale) {
        forward(withSource(item));
      }
    }
  }

  /** Names this peer as the source of a flood from the ring, which spares it most echoes. */
  private KeyedFlood withSource(KeyedFlood item) {
    Flood flood = item.flood();
    if (!flood.source().isEmpty() || flood.uid().isEmpty()) {
      return item;
    }
    return new KeyedFlood(
        item.key(), new Flood(self.name().toString(), flood.uid(), flood.message(), flood.ttl()));
  }

  private void forward(KeyedFlood item) {
    String source = MeshAddress.canonical(item.flood().source());
    neighbours.forEach((key, neighbour) -> {
      if (!source.equals(key) && !source.equals(neighbour.address.target().toString())) {
        neighbour.offer(item);
      }
    });
  }

  private void count(MeshCounter counter) {
    counters.merge(counter, 1L, Long::sum);
  }

  /**
   * Returns the neighbours to remember across a restart. The seeds come from the settings, and a
   * neighbour with a token has to present it again.
   */
  public List<MeshAddress> remembered() {
    return neighbours.values().stream()
        .filter(n -> !n.isSeed && n.grant.isEmpty())
        .map(n -> n.address)
        .toList();
  }

  public Stats stats() {
    return new Stats(
        neighbours.values().stream().filter(MeshNeighbour::isConnected).count(),
        neighbours.values().stream().filter(MeshNeighbour::isDropped).count(),
        bridge.queuedBytes()
            + neighbours.values().stream().mapToLong(MeshNeighbour::queuedBytes).sum(),
        new EnumMap<>(counters));
  }
}
