package io.kringle.workloads;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.MessageMutator;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Members of a ring and of its groups of which some messages are not quite what they mean. Such a
 * node may well be believed, but no step of any node throws, and every node's invariants hold after
 * it.
 *
 * <p>{@code -Dfuzz.distorted=100000} distorts as many messages in each test; {@code -Dfuzz.seed=…}
 * repeats a run.
 */
public final class DistortedMessages {
  private static final long MESSAGES = Long.getLong("fuzz.distorted", 300);
  private static final int ONE_OF = 20;

  /** As long as a ring of a few nodes takes to form. */
  private static final Duration QUIET = Duration.ofSeconds(20);

  private DistortedMessages() {}

  /** Distorts messages of such runs until there were enough. */
  public static void distort(FuzzedRun run) {
    run.fuzz(MESSAGES, Confused::new);
  }

  /** Each member of a ring, once that has formed. */
  private static final class Confused implements FuzzedRun.Fuzz {
    private final SplittableRandom random;
    private final MessageMutator distortion;
    private String last = "none";
    private long count;

    Confused(long seed) {
      random = new SplittableRandom(seed);
      distortion = new MessageMutator(new KryoCodec(Schemas.all()), random);
    }

    @Override
    public long count() {
      return count;
    }

    @Override
    public String last() {
      return last;
    }

    @Override
    public World around(Peer self, World world, Supplier<Inbound> node) {
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          boolean isConfused =
              !self.isClient() && world.now() > QUIET.toNanos() && random.nextInt(ONE_OF) == 0;
          Optional<Message> other = isConfused ? distortion.of(message) : Optional.empty();
          other.ifPresent(sent -> {
            count++;
            last = sent + " in place of " + message;
          });
          return super.send(to, other.orElse(message));
        }
      };
    }
  }
}
