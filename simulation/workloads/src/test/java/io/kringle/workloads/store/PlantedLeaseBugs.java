package io.kringle.workloads.store;

import io.kringle.replication.messages.LogMessage.Append;
import io.kringle.replication.messages.LogMessage.AppendReply;
import io.kringle.replication.messages.SnapshotMessage.SnapshotStatus;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import io.kringle.workloads.store.PlantedBugs.Term;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Filters that plant bugs in read leases. */
final class PlantedLeaseBugs {
  private PlantedLeaseBugs() {}

  /**
   * A lease kept after a pause: for half a second after a member has confirmed it a leader reads
   * without asking again, which is too short for another member to take over; but it counts that
   * time by a clock that stands still while it does.
   */
  static WorldFilter leaseKeptAfterAPause() {
    Map<Id, OwnTime> times = new HashMap<>();
    Map<Term, Confirmed> leases = new HashMap<>();
    return (self, world, node) -> {
      times.put(self.id(), new OwnTime(world));
      return new ForwardingWorld(world) {
        private final Map<Long, Long> asked = new HashMap<>();

        @Override
        public boolean send(Peer to, Message message) {
          if (message instanceof AppendReply reply && reply.accepted()) {
            long time = times.get(to.id()).ticks;
            leases.put(
                new Term(reply.arc(), reply.term()), new Confirmed(self, reply.index(), time));
          } else if (message instanceof Append append
              && append.round() > asked.getOrDefault(append.arc(), 0L)) {
            asked.put(append.arc(), append.round());
            OwnTime time = times.get(self.id());
            time.run();
            Optional.ofNullable(leases.get(new Term(append.arc(), append.term())))
                .filter(lease -> time.ticks - lease.at <= LEASE_TICKS)
                .ifPresent(lease -> {
                  AppendReply same = PlantedBugs.accepted(append, lease.index, append.round());
                  after(PlantedBugs.SHORTLY, () -> node.get().received(lease.by, same));
                });
          }
          return super.send(to, message);
        }
      };
    };
  }

  /** A member's latest word to its leader, at the leader's own time. */
  private record Confirmed(Peer by, long index, long at) {}

  private static final Duration TICK = Duration.ofMillis(50);
  private static final long LEASE_TICKS = 10;

  /** A clock that counts the ticks that it has seen. */
  private static final class OwnTime {
    private final World world;
    private boolean runs;
    private long ticks;

    OwnTime(World world) {
      this.world = world;
    }

    void run() {
      if (!runs) {
        runs = true;
        world.after(TICK, this::tick);
      }
    }

    private void tick() {
      ticks++;
      world.after(TICK, this::tick);
    }
  }

  /**
   * A lease too long: for five seconds after a member has granted it, a leader that asks for the
   * next one believes to have it.
   */
  static WorldFilter leaseTooLong() {
    Map<Term, Granted> grants = new HashMap<>();
    return (self, world, node) -> {
      Map<Term, Seen> latest = new HashMap<>();
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          if (message instanceof AppendReply reply && reply.leased()) {
            grants.put(new Term(reply.arc(), reply.term()), new Granted(self, reply));
          } else if (message instanceof Append append && append.lease() > 0) {
            Term term = new Term(append.arc(), append.term());
            Optional.ofNullable(grants.get(term))
                .ifPresent(grant -> believe(term, grant, append.round()));
          }
          return super.send(to, message);
        }

        private void believe(Term term, Granted grant, long round) {
          Seen seen = latest.get(term);
          if (seen == null || !seen.grant.equals(grant)) {
            latest.put(term, new Seen(grant, now()));
          } else if (now() - seen.at < FAR_TOO_LONG.toNanos()) {
            after(PlantedBugs.SHORTLY, () -> node.get().received(grant.by, grant.repeated(round)));
          }
        }
      };
    };
  }

  private static final Duration FAR_TOO_LONG = Duration.ofSeconds(5);

  private record Granted(Peer by, AppendReply reply) {
    AppendReply repeated(long round) {
      return new AppendReply(
          reply.arc(),
          reply.generation(),
          reply.term(),
          true,
          reply.index(),
          reply.commit(),
          round,
          true,
          Optional.empty(),
          true,
          false,
          false,
          reply.pressure());
    }
  }

  /** A member's latest grant, and when its leader knew of it. */
  private record Seen(Granted grant, long at) {}

  /** Keeps a leader from noticing that it is cut off, so that only its lease ends its reads. */
  private static final class Reassuring extends ForwardingWorld {
    private final Supplier<Inbound> node;

    Reassuring(World world, Supplier<Inbound> node) {
      super(world);
      this.node = node;
    }

    @Override
    public boolean send(Peer to, Message message) {
      if (message instanceof Append append) {
        after(PlantedBugs.SHORTLY, () -> node.get().received(to, signOfLife(append)));
      }
      return super.send(to, message);
    }
  }

  /** Confirms nothing: it is about a snapshot that was never offered. */
  private static SnapshotStatus signOfLife(Append append) {
    return new SnapshotStatus(
        append.arc(),
        append.generation(),
        append.term(),
        0,
        0,
        Id.ZERO,
        Optional.empty(),
        false,
        Optional.empty());
  }

  /**
   * Leaders that stay, with leases that last 300 times as long for all, as all clocks are slow: a
   * world without a bug, in which voters are more often back before their promises have ended.
   */
  static WorldFilter longLeases() {

    return (self, world, node) -> new Reassuring(new SlowClock(world, 300), node);
  }

  /**
   * A lease forgotten in a restart: the time for which a voter then takes itself for bound is over
   * at once, as its clock makes up for the first second.
   */
  static WorldFilter leaseForgottenInARestart() {

    return (self, world, node) ->
        new Reassuring(
            new SlowClock(world, 300) {
              private final long started = now();

              @Override
              public long clock() {
                return super.clock() + Math.min(now() - started, FIRST_SECOND.toNanos());
              }
            },
            node);
  }

  private static final Duration FIRST_SECOND = Duration.ofSeconds(1);

  /** A clock on which time passes more slowly. */
  private static class SlowClock extends ForwardingWorld {
    private final int times;

    SlowClock(World world, int times) {
      super(world);
      this.times = times;
    }

    @Override
    public long clock() {
      return super.clock() / times;
    }
  }
}
