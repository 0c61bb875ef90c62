package io.kringle.peers.protocol;

import io.kringle.KringlePeers;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Runs layers in virtual time, on a network that may lose, duplicate and reorder messages. */
final class ModelNetwork {
  static final PeersConfig CONFIG =
      new PeersConfig(
          Duration.ofSeconds(10), Duration.ofMinutes(1), 16 << 20, 2, Duration.ofDays(30));

  final RandomGenerator random;
  final List<Message> sent = new ArrayList<>();
  double faults;
  boolean partitioned;

  /** The time that a link needs for a message of the maximum size; later messages wait. */
  long largeMillis;

  private final Map<Id, Node> nodes = new HashMap<>();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
  private long now;
  private long orders;

  private record Task(long at, long order, Runnable action) {}

  ModelNetwork(long seed) {
    random = new SplittableRandom(seed);
  }

  static Peer peer(String name) {
    return new Peer(Id.ofKey(name), new Endpoint(name, 1), 1);
  }

  /** Starts a node, in place of an earlier one with the same name. */
  Node start(String name, PayloadHandler handler) {
    Node node = new Node(peer(name));
    nodes.put(node.self.id(), node);
    node.layer.attach(
        new PeerDirectory(CONFIG, () -> Instant.EPOCH.plusNanos(now), List.of(), all -> {}),
        handler);
    return node;
  }

  void schedule(long millis, Runnable action) {
    tasks.add(new Task(now + millis * 1_000_000, orders++, action));
  }

  void run(long millis) {
    long end = now + millis * 1_000_000;
    while (!tasks.isEmpty() && tasks.element().at() <= end) {
      Task task = tasks.remove();
      now = task.at();
      task.action().run();
      nodes.values().forEach(node -> node.layer.checkInvariants());
    }
    now = end;
  }

  private static boolean isLarge(Message message) {
    int max = KringlePeers.MAX_MESSAGE_BYTES;
    return (message instanceof ChannelMessage.Data data && data.payload().size() == max)
        || (message instanceof ChannelMessage.Handled handled && handled.payload().size() == max);
  }

  final class Node implements World {
    final Peer self;
    final PeersLayer layer;
    private long sendingUntil;

    Node(Peer self) {
      this.self = self;
      layer =
          new PeersLayer(
              this,
              (id, done) -> done.accept(Result.ok(new Peer(id, new Endpoint("any", 1), 1))),
              CONFIG);
    }

    @Override
    public long now() {
      return now;
    }

    @Override
    public long clock() {
      return now;
    }

    @Override
    public long wallClock() {
      return now / 1_000_000;
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public Timer after(Duration delay, Runnable action) {
      Task task =
          new Task(
              now + delay.toNanos(),
              orders++,
              () -> {
                if (nodes.get(self.id()) == this) {
                  action.run();
                }
              });
      tasks.add(task);
      return () -> tasks.remove(task);
    }

    @Override
    public boolean send(Peer to, Message message) {
      if (nodes.get(self.id()) != this || random.nextDouble() < faults) {
        return false;
      }
      sent.add(message);
      Runnable deliver =
          () -> {
            Node receiver = nodes.get(to.id());
            if (receiver != null && !partitioned) {
              receiver.layer.received(self, message);
            }
          };
      if (isLarge(message)) {
        sendingUntil = Math.max(sendingUntil, now) + largeMillis * 1_000_000;
      }
      if (random.nextDouble() >= faults) {
        long start = Math.max(sendingUntil, now);
        tasks.add(new Task(start + 5_000_000, orders++, deliver));
      }
      if (random.nextDouble() < faults) {
        schedule(random.nextInt(3_000), deliver);
      }
      return true;
    }

    @Override
    public Links links() {
      return new Links() {
        @Override
        public boolean isHeldUp(Id peer) {
          return nodes.containsKey(peer) && nodes.get(peer).sendingUntil > now;
        }
      };
    }

    @Override
    public void contact(Endpoint to, Message message) {
      throw new UnsupportedOperationException();
    }
  }
}
