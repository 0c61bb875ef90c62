package io.kringle.workloads.store;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.DiskMessage.RestartNotice;
import io.kringle.replication.messages.ElectionMessage.RequestVote;
import io.kringle.replication.messages.ElectionMessage.VoteReply;
import io.kringle.replication.messages.LogMessage.Append;
import io.kringle.replication.messages.LogMessage.AppendReply;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.ReplicationMessage.Promise;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.sim.WorldFilter;
import io.kringle.workloads.Forgery;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Bugs that a replicated store may have, as worlds that make a sound node behave as if it had them.
 * A filter is for one run.
 */
final class PlantedBugs {
  static final Duration SHORTLY = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private PlantedBugs() {}

  /** What one node sends, altered, with answers that it did not get. */
  @FunctionalInterface
  private interface Alteration {
    Message altered(World world, Peer to, Message message, Inbound node);
  }

  private static WorldFilter sending(Supplier<Alteration> ofNode) {
    return (self, world, node) -> {
      Alteration alteration = ofNode.get();
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          return super.send(to, alteration.altered(this, to, message, node.get()));
        }
      };
    };
  }

  /**
   * A quorum one short: of three members the leader alone takes a write for chosen. In each term it
   * takes the first member that it sends entries for one that has them at once; and sends them to
   * it until that is so.
   */
  static WorldFilter quorumOneShort() {
    Map<Holding, Long> held = new HashMap<>();
    return (self, world, node) -> {
      Map<Term, Peer> accomplices = new HashMap<>();
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          if (message instanceof AppendReply reply && reply.accepted()) {
            Term term = new Term(reply.arc(), reply.term());
            held.merge(new Holding(self, term), reply.index(), Math::max);
          } else if (message instanceof Append append && !append.entries().isEmpty()) {
            Term term = new Term(append.arc(), append.term());
            if (accomplices.computeIfAbsent(term, any -> to).equals(to)) {
              AppendReply taken = accepted(append, last(append), 0);
              after(SHORTLY, () -> node.get().received(to, taken));
              after(TIMEOUT, () -> insist(new Holding(to, term), append));
            }
          }
          return super.send(to, message);
        }

        private void insist(Holding by, Append append) {
          if (held.getOrDefault(by, 0L) < last(append)) {
            super.send(by.member, append);
            after(TIMEOUT, () -> insist(by, append));
          }
        }
      };
    };
  }

  private static long last(Append append) {
    return append.previous() + append.entries().size();
  }

  /** What a member has of a term. */
  private record Holding(Peer member, Term term) {}

  record Term(long arc, long epoch) {}

  static AppendReply accepted(Append append, long index, long round) {
    return new AppendReply(
        append.arc(),
        append.generation(),
        append.term(),
        true,
        index,
        0,
        round,
        true,
        Optional.empty(),
        false,
        false,
        false,
        WritePressure.NONE);
  }

  /**
   * A term not compared: members take entries of a leader that was replaced, and it is not told.
   */
  static WorldFilter termNotCompared() {
    Map<Member, Long> terms = new HashMap<>();
    Map<Term, Id> leaders = new HashMap<>();
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            if (!(message instanceof ReplicationMessage replicated)) {
              return super.send(to, message);
            }
            terms.put(new Member(self.id(), replicated.arc()), replicated.term());
            long there =
                terms.getOrDefault(new Member(to.id(), replicated.arc()), replicated.term());
            if (message instanceof RequestVote request && !request.pre()) {
              leaders.putIfAbsent(new Term(request.arc(), request.term()), self.id());
            }
            if (message instanceof Append append) {
              leaders.put(new Term(append.arc(), append.term()), self.id());
              boolean leads = to.id().equals(leaders.get(new Term(append.arc(), there)));
              return super.send(
                  to, there > append.term() && !leads ? inTerm(there, append) : message);
            }
            return super.send(
                to,
                message instanceof AppendReply reply && there < reply.term()
                    ? inTerm(there, reply)
                    : message);
          }
        };
  }

  private record Member(Id node, long arc) {}

  private static Append inTerm(long epoch, Append append) {
    return new Append(
        append.arc(),
        append.generation(),
        epoch,
        append.previous(),
        append.previousTerm(),
        append.entries(),
        append.commit(),
        append.round(),
        append.time(),
        append.needed(),
        Optional.empty(),
        append.lease());
  }

  private static AppendReply inTerm(long epoch, AppendReply reply) {
    return new AppendReply(
        reply.arc(),
        reply.generation(),
        epoch,
        reply.accepted(),
        reply.index(),
        reply.commit(),
        reply.round(),
        reply.hasSpace(),
        Optional.empty(),
        reply.leased(),
        false,
        !reply.hasSpace(),
        reply.pressure());
  }

  /** A takeover that skips the read of a majority: every candidate claims to be up to date. */
  static WorldFilter takeoverWithoutALook() {
    return sending(() ->
        (world, to, message, node) ->
            message instanceof RequestVote request
                ? new RequestVote(
                    request.arc(),
                    request.range(),
                    request.generation(),
                    request.term(),
                    request.pre(),
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    Optional.empty(),
                    request.released())
                : message);
  }

  /** A member votes for every candidate. */
  static WorldFilter voteForEveryCandidate() {
    return sending(() ->
        (world, to, message, node) ->
            message instanceof VoteReply reply
                ? new VoteReply(
                    reply.arc(),
                    reply.generation(),
                    reply.term(),
                    reply.pre(),
                    reply.asked(),
                    true,
                    reply.restarted(),
                    Optional.empty())
                : message);
  }

  /** A tombstone collected too early: what it knew is forgotten with it. */
  static WorldFilter tombstoneForgotten(Codec codec) {
    return sending(() ->
        (world, to, message, node) ->
            message instanceof ReplicationMessage replicated
                ? Forgery.withoutFloor(codec, replicated)
                : message);
  }

  /** An operation id forgotten: each try of a write is one of its own. */
  static WorldFilter operationIdForgotten(Codec codec) {
    return sending(() ->
        (world, to, message, node) ->
            message instanceof Hop hop
                ? new Hop(
                    hop.sequence(),
                    hop.kind(),
                    hop.key(),
                    hop.origin(),
                    hop.request(),
                    hop.hops(),
                    Forgery.withOperationNumber(codec, hop.body(), hop.request()))
                : message);
  }

  /**
   * Merged before the other half has stopped: its leader believes at once that all members have
   * everything, and none gets the end of its log.
   */
  static WorldFilter mergedTooEarly(Codec codec) {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            if (!(message instanceof Append append) || !Forgery.preparesMerge(codec, append)) {
              return super.send(to, message);
            }
            long last = last(append);
            AppendReply taken =
                new AppendReply(
                    append.arc(),
                    append.generation(),
                    append.term(),
                    true,
                    last,
                    last,
                    append.round(),
                    true,
                    Optional.empty(),
                    false,
                    false,
                    false,
                    WritePressure.NONE);
            after(SHORTLY, () -> node.get().received(to, taken));
            return true;
          }
        };
  }

  /**
   * A watch forgotten in a merge: for ten seconds after it has merged two arcs, a leader tells
   * watches that nothing has changed.
   */
  static WorldFilter watchForgottenInAMerge(Codec codec) {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          private long forgetsUntil;

          @Override
          public boolean send(Peer to, Message message) {
            if (message instanceof Append append && Forgery.merges(codec, append)) {
              forgetsUntil = now() + TEN_SECONDS.toNanos();
            }
            return super.send(
                to,
                message instanceof Reply reply && now() < forgetsUntil
                    ? new Reply(
                        reply.request(), reply.acked(), Forgery.withoutChanges(codec, reply.body()))
                    : message);
          }
        };
  }

  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  /**
   * An old disk not recognised: a node with a disk that has forgotten something goes on with what
   * it has, for it says that its disk is as far as it ever was.
   */
  static WorldFilter oldDiskNotRecognised() {
    Map<Peer, Long> highest = new HashMap<>();
    return (self, world, node) -> {
      long before = highest.getOrDefault(self, 0L);
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          if (message instanceof Promise promise) {
            highest.merge(self, Forgery.sequence(promise), Math::max);
            return super.send(to, Forgery.startedAt(before, promise));
          }
          return super.send(
              to,
              message instanceof RestartNotice back
                  ? new RestartNotice(back.bootId(), Math.max(before, back.start()))
                  : message);
        }
      };
    };
  }

  /** Also loses these messages, which for a while a correct node tolerates. */
  static WorldFilter losing(WorldFilter filter, Predicate<Message> which) {
    return new WorldFilter() {
      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        World lossy =
            new ForwardingWorld(world) {
              @Override
              public boolean send(Peer to, Message message) {
                return which.test(message) || super.send(to, message);
              }
            };
        return filter.around(self, lossy, node);
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        return filter.around(storage);
      }
    };
  }
}
