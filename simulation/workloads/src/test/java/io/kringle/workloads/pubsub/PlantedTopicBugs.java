package io.kringle.workloads.pubsub;

import io.kringle.common.Bytes;
import io.kringle.pubsub.messages.FilterMessage.Match;
import io.kringle.pubsub.messages.FilterMessage.Matches;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.TreeMessage.MessageBatch;
import io.kringle.pubsub.messages.TreeMessage.Offer;
import io.kringle.pubsub.messages.TreeMessage.ParentHeartbeat;
import io.kringle.replication.Ledgers;
import io.kringle.replication.ledgers.LedgerMessage.ChangeHold;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.sim.WorldFilter;
import io.kringle.workloads.Forgery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Bugs that topics may have, as worlds that make a sound node behave as if it had them. A filter is
 * for one run.
 */
final class PlantedTopicBugs {
  /** Far from every number that a node gives by itself. */
  private static final long OTHER = 1L << 50;

  private static final int ONE_LOST_OF = 100;

  private PlantedTopicBugs() {}

  private static WorldFilter sending(Supplier<Function<Message, Message>> ofNode) {
    return (self, world, node) -> {
      Function<Message, Message> alteration = ofNode.get();
      return new ForwardingWorld(world) {
        @Override
        public boolean send(Peer to, Message message) {
          return super.send(to, alteration.apply(message));
        }
      };
    };
  }

  /**
   * A forgotten gap check: of many messages for a child one gets lost, and the child takes each
   * that follows for the next one. Its parent numbers them as the child would.
   */
  static WorldFilter gapCheckForgotten() {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          private final Map<Id, Long> skipped = new HashMap<>();
          private long sent;

          @Override
          public boolean send(Peer to, Message message) {
            if (!(message instanceof MessageBatch carry)) {
              return super.send(to, message);
            }
            if (++sent % ONE_LOST_OF == 0) {
              skipped.merge(to.id(), (long) carry.payloads().size(), Long::sum);
              return true;
            }
            long first = carry.first() - skipped.getOrDefault(to.id(), 0L);
            return super.send(
                to, new MessageBatch(carry.topic(), first, carry.payloads(), carry.times()));
          }
        };
  }

  /**
   * A sequence restarted by a new root: of each topic a node counts from one on when it numbers a
   * message for the first time.
   */
  static WorldFilter sequenceRestarted(Codec codec) {
    Map<Asked, Id> ledgers = new HashMap<>();
    return (self, world, node) ->
        new ForwardingWorld(world) {
          private final Map<Id, Long> before = new HashMap<>();

          @Override
          public boolean send(Peer to, Message message) {
            if (message instanceof Hop hop) {
              Forgery.ledgerOfItem(codec, hop.body())
                  .ifPresent(ledger -> ledgers.put(new Asked(hop.origin(), hop.request()), ledger));
            } else if (message instanceof Reply reply) {
              Id ledger = ledgers.get(new Asked(to, reply.request()));
              return super.send(to, ledger == null ? reply : restarted(reply, ledger));
            }
            return super.send(to, message);
          }

          private Reply restarted(Reply reply, Id ledger) {
            Bytes body =
                Forgery.withSequence(
                    codec,
                    reply.body(),
                    sequence -> sequence - before.computeIfAbsent(ledger, any -> sequence - 1));
            return new Reply(reply.request(), reply.acked(), body);
          }
        };
  }

  private record Asked(Peer origin, long request) {}

  /**
   * A confirmation sent too early: a child is told that it has a place among messages that are yet
   * to come.
   */
  static WorldFilter confirmedTooEarly() {
    return sending(() ->
        message ->
            message instanceof ParentHeartbeat beat && !beat.path().isEmpty()
                ? new ParentHeartbeat(beat.topic(), beat.last() + 3, beat.path(), beat.epochs())
                : message);
  }

  /** An acceptor not remembered: an offer that is repeated is taken for another one. */
  static WorldFilter acceptorNotRemembered(Codec codec) {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            if (message instanceof Hop hop
                && codec.decode(hop.body().array()) instanceof Offer offer) {
              super.send(to, again(codec, hop, offer));
            }
            return super.send(to, message);
          }
        };
  }

  private static Hop again(Codec codec, Hop hop, Offer offer) {
    MessageId id = offer.id();
    Offer another =
        new Offer(
            offer.topic(),
            new MessageId(id.publisher(), id.incarnation(), id.number() ^ OTHER),
            offer.number(),
            offer.bootId(),
            offer.timeoutMillis(),
            offer.payload());
    return new Hop(
        hop.sequence() ^ OTHER,
        hop.kind(),
        hop.key(),
        hop.origin(),
        hop.request() ^ OTHER,
        hop.hops(),
        Bytes.of(codec.encode(another)));
  }

  /** A backlog not held: the topic is told to release each hold instead of placing it. */
  static WorldFilter backlogNotHeld(Codec codec) {
    return sending(() ->
        message -> {
          if (message instanceof Hop hop
              && codec.decode(hop.body().array()) instanceof ChangeHold change) {
            Ledgers.Hold hold = change.hold();
            Ledgers.Hold released =
                new Ledgers.Hold(hold.holder(), hold.generation(), Optional.empty(), hold.epoch());
            return withBody(codec, hop, new ChangeHold(change.name(), released));
          }
          return message;
        });
  }

  /** A key released too early: a member reports the messages that it still handles as done. */
  static WorldFilter keyReleasedTooEarly(Codec codec) {
    return sending(() ->
        message ->
            message instanceof Hop hop
                    && codec.decode(hop.body().array()) instanceof CollectionRequest request
                    && codec.decode(request.request().array()) instanceof MemberReport report
                ? withBody(
                    codec,
                    hop,
                    new CollectionRequest(
                        request.collection(),
                        Bytes.of(codec.encode(allDone(report))),
                        request.held(),
                        request.id(),
                        request.token()))
                : message);
  }

  private static MemberReport allDone(MemberReport report) {
    return new MemberReport(
        report.name(),
        report.node(),
        report.profile(),
        report.member(),
        report.serial(),
        report.startAfter(),
        report.replaces(),
        report.concurrency(),
        report.ackTimeoutMillis(),
        report.leaving(),
        report.epoch(),
        List.of(),
        List.of(),
        Stream.concat(report.done().stream(), report.inFlight().stream()).toList(),
        report.returned(),
        report.declined(),
        report.reasons(),
        report.attempts(),
        report.pauseMillis(),
        report.dispatcher(),
        report.busyKeys(),
        report.keyPrefix());
  }

  /** A filter too strict: its host passes over some matches for a client. */
  static WorldFilter matchFilteredOut() {
    return sending(() ->
        message ->
            message instanceof Matches(List<Match> matches)
                ? new Matches(matches.stream().map(PlantedTopicBugs::withoutEven).toList())
                : message);
  }

  private static Match withoutEven(Match match) {
    return new Match(
        match.filter(),
        match.after(),
        match.upTo(),
        match.message().filter(message -> message.sequence() % 2 != 0),
        match.isGap());
  }

  private static Hop withBody(Codec codec, Hop hop, Message body) {
    return new Hop(
        hop.sequence(),
        hop.kind(),
        hop.key(),
        hop.origin(),
        hop.request(),
        hop.hops(),
        Bytes.of(codec.encode(body)));
  }
}
