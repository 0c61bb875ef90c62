package io.kringle.workloads;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.testkit.HostileBytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Nodes that answer what they are asked with replies of random content: half of them of the type
 * that the asker expects, the others of any. What is asked may come to nothing then, but no step of
 * any node throws, and every node's invariants hold after it.
 *
 * <p>{@code -Dfuzz.replies=10000} has as many sent in each test; {@code -Dfuzz.seed=…} repeats a
 * run.
 */
public final class HostileReplies {
  private static final long REPLIES = Long.getLong("fuzz.replies", 1_500);

  /** As long as a ring of a few nodes takes to form. */
  private static final Duration QUIET = Duration.ofSeconds(20);

  private HostileReplies() {}

  /** Replaces replies in such runs until there were enough. */
  public static void answerAtRandom(FuzzedRun run) {
    run.fuzz(REPLIES, Liars::new);
  }

  /** Each member of a ring, once that has formed. {@code ClientFuzzTest} covers hostile clients. */
  private static final class Liars implements FuzzedRun.Fuzz {
    private final KryoCodec codec = new KryoCodec(Schemas.all());
    private final List<Id> ids = new ArrayList<>();
    private final List<byte[]> peers = new ArrayList<>();
    private final SplittableRandom random;
    private final HostileBytes hostile;
    private String last = "none";
    private long answered;

    Liars(long seed) {
      random = new SplittableRandom(seed);
      ids.add(Id.ofKey("topic 0"));
      ids.add(Id.ofKey("topic 1"));
      hostile =
          new HostileBytes(
              Schemas.all(),
              random,
              new HostileBytes.Known(
                  List.of(0L, 1L, 2L, 3L, 7L, 1L << 32, (1L << 32) + 1),
                  List.of("topic 0", "topic 1", "sharers of topic 0", "durable 1", "key 0"),
                  ids,
                  peers));
    }

    @Override
    public long count() {
      return answered;
    }

    @Override
    public String last() {
      return last;
    }

    @Override
    public World around(Peer self, World world, Supplier<Inbound> node) {
      ids.add(self.id());
      peers.add(
          HostileBytes.peer(
              self.id(), self.endpoint().host(), self.endpoint().port(), self.incarnation()));
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          boolean lies =
              message instanceof Reply
                  && !self.isClient()
                  && world.now() > QUIET.toNanos()
                  && random.nextBoolean();
          return super.send(to, lies ? lie((Reply) message) : message);
        }
      };
    }

    private Reply lie(Reply reply) {
      answered++;
      boolean isExpected = random.nextBoolean();
      byte[] body =
          isExpected
              ? hostile.message(codec.decode(reply.body().array()).getClass())
              : hostile.message();
      last = HexFormat.of().formatHex(body) + " in place of " + reply;
      return new Reply(reply.request(), reply.acked(), Bytes.of(body));
    }
  }
}
