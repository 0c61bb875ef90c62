package io.kringle.grpc.mesh;

import io.kringle.grpc.Flood;
import io.kringle.grpc.Settings;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Runs peers in virtual time, with random delays, lost responses and a model of the topic. */
final class VirtualMesh {
  private static final int REMEMBERED_KEYS = 1024;

  private record Event(long nanos, long number, Runnable action) {}

  final Random random;
  double loss;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
  private final Map<String, Peer> peers = new LinkedHashMap<>();
  private long nanos;
  private long scheduled;

  VirtualMesh(long seed) {
    random = new Random(seed);
  }

  static MeshAddress address(String text) {
    return MeshAddress.of(Endpoint.parse(text));
  }

  /** Starts a peer; peers with the same topic are nodes of one ring. */
  Peer start(String name, Topic topic, String settings, MeshAddress... remembered) {
    Peer peer = new Peer(name, topic, settings);
    peers.put(name, peer);
    peer.mesh.start(List.of(remembered));
    peer.tick();
    return peer;
  }

  Peer start(String name, String settings) {
    return start(name, new Topic(), settings);
  }

  void run(Duration time) {
    long end = nanos + time.toNanos();
    while (!events.isEmpty() && events.peek().nanos() <= end) {
      Event next = events.remove();
      nanos = next.nanos();
      next.action().run();
    }
    nanos = end;
  }

  private void after(Duration delay, Runnable action) {
    events.add(new Event(nanos + delay.toNanos(), scheduled++, action));
  }

  private void soon(Runnable action) {
    after(Duration.ofMillis(1 + random.nextInt(5)), action);
  }

  /** A topic that, like the real one, remembers only its latest keys. */
  static final class Topic {
    final List<Flood> floods = new ArrayList<>();
    boolean isDown;
    private final Map<String, Integer> positions = new HashMap<>();

    void publishOnce(Flood flood) {
      Integer earlier = positions.get(flood.key());
      if (earlier == null || earlier < floods.size() - REMEMBERED_KEYS) {
        positions.put(flood.key(), floods.size());
        floods.add(flood);
      }
    }
  }

  /** A peer, which records what it receives and dials. */
  final class Peer implements MeshWorld {
    final String name;
    final Topic topic;
    final Mesh mesh;
    final List<Flood> arrivals = new ArrayList<>();
    final List<String> dialled = new ArrayList<>();
    Duration floodDelay = Duration.ZERO;
    boolean isSilent;
    boolean refusesConnect;
    boolean isReading = true;
    private int read;

    private Peer(String name, Topic topic, String settings) {
      this.name = name;
      this.topic = topic;
      mesh = new Mesh(address(name), Settings.of(settings), this);
    }

    long count(MeshCounter counter) {
      return mesh.stats().counters().getOrDefault(counter, 0L);
    }

    private void tick() {
      while (isReading && read < topic.floods.size()) {
        read++;
        mesh.read(read, Optional.of(topic.floods.get(read - 1)), false);
      }
      mesh.tick();
      after(Mesh.TICK, this::tick);
    }

    private void call(MeshAddress to, Consumer<Reply> done, Function<Peer, Reply> handler) {
      soon(() -> {
        Peer peer = peers.get(to.key());
        boolean arrives = !isSilent && peer != null && !peer.isSilent;
        Reply reply = arrives ? handler.apply(peer) : Reply.UNREACHABLE;
        if (arrives && random.nextDouble() >= loss) {
          soon(() -> done.accept(reply));
        } else {
          after(Duration.ofSeconds(2), () -> done.accept(Reply.UNREACHABLE));
        }
      });
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public Instant now() {
      return Instant.ofEpochSecond(1000, nanos);
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public void connect(MeshAddress to, Consumer<Reply> done) {
      dialled.add(to.key());
      call(
          to,
          done,
          peer ->
              !peer.refusesConnect && peer.mesh.connected(address(name)) ? Reply.OK : Reply.BUSY);
    }

    @Override
    public void send(MeshAddress to, Flood flood, Consumer<Reply> done) {
      Duration delay = peers.containsKey(to.key()) ? peers.get(to.key()).floodDelay : Duration.ZERO;
      call(
          to,
          reply -> after(delay, () -> done.accept(reply)),
          peer -> {
            peer.arrivals.add(flood);
            return peer.mesh.admit(name) && peer.mesh.received(flood) != MeshCounter.REFUSED
                ? Reply.OK
                : Reply.BUSY;
          });
    }

    @Override
    public void disconnect(MeshAddress peer) {}

    @Override
    public void describeTopic(Consumer<Retained> done, Runnable failed) {
      soon(topic.isDown ? failed : () -> done.accept(new Retained(1, topic.floods.size())));
    }

    @Override
    public void publish(Flood flood, Consumer<Boolean> done) {
      soon(() -> {
        boolean isStored = random.nextDouble() >= loss;
        if (isStored) {
          topic.publishOnce(flood);
        }
        soon(() -> done.accept(isStored && random.nextDouble() >= loss));
      });
    }

    @Override
    public void report(String event) {}
  }
}
