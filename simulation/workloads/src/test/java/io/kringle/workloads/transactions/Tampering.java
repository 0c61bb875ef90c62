package io.kringle.workloads.transactions;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.messages.ClientMessage.Locked;
import io.kringle.replication.messages.DataReply.WriteAllReply;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.records.RecordMessage.WriteAll;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.records.RecordRows;
import io.kringle.replication.transactions.TransactionMessage.WriteAtomically;
import io.kringle.ring.Arc;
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
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Lets a planted bug see and answer the requests of client nodes, and change their replies. The
 * requests of a member to itself are no messages, so members stay correct. A filter is for one run.
 */
abstract class Tampering implements WorldFilter {
  private final Codec codec = new KryoCodec(Schemas.all());
  private final Map<Peer, ArcStorage> storages = new HashMap<>();
  private final Map<RequestId, Request> requests = new HashMap<>();
  private Peer starting;

  private record RequestId(Peer client, long number) {}

  /** Decides what happens to a request. */
  abstract void onRequest(Request request);

  /** A request that a client is about to send. */
  final class Request {
    final Peer client;
    final Message message;
    private final World world;
    private final Inbound node;
    private final Peer leader;
    private final Hop hop;
    private UnaryOperator<Message> change = reply -> reply;
    private Duration delay = Duration.ZERO;

    private Request(World world, Inbound node, Peer leader, Hop hop) {
      this.client = hop.origin();
      this.message = codec.decode(hop.body().array());
      this.world = world;
      this.node = node;
      this.leader = leader;
      this.hop = hop;
    }

    /** Returns the writes of the request, however they travel. */
    List<Write> writes() {
      if (message instanceof WriteAtomically together) {
        return together.writes();
      }
      if (message instanceof WriteAll all) {
        return all.writes().stream().map(WriteRequest::write).toList();
      }
      return message instanceof WriteRequest alone ? List.of(alone.write()) : List.of();
    }

    /** Returns the edit of the first write, or else null. A request has one step of a commit. */
    Edit edit() {
      return writes().stream().findFirst().flatMap(Write::edit).orElse(null);
    }

    /** Returns the key of the first write. */
    String key() {
      return writes().get(0).key();
    }

    /** Returns a record as the receiver stores it now. */
    Optional<StoredState> stored(String key) {
      Id id = Id.ofKey(key);
      return RecordRows.scan(
              codec,
              storages.get(leader)::scan,
              new Arc(id, id.next()),
              Optional.empty(),
              Integer.MAX_VALUE)
          .stream()
          .findFirst()
          .flatMap(row -> RecordChecksum.open(codec, row.record()))
          .map(StoredState.class::cast);
    }

    void after(Duration time, Runnable task) {
      world.after(time, task);
    }

    void send() {
      world.send(leader, hop);
    }

    /** Sends the request. Its reply is changed when it is sent, and then delayed. */
    void send(UnaryOperator<Message> ofReply, Duration delayOfReply) {
      change = ofReply;
      delay = delayOfReply;
      requests.put(new RequestId(client, hop.request()), this);
      send();
    }

    /** Sends another request, whose reply is changed into one to this. */
    void sendInstead(Message other, UnaryOperator<Message> ofReply) {
      change = ofReply;
      requests.put(new RequestId(client, hop.request()), this);
      world.send(
          leader,
          new Hop(
              hop.sequence(),
              hop.kind(),
              hop.key(),
              client,
              hop.request(),
              hop.hops(),
              Bytes.of(codec.encode(other))));
    }

    /** Replies that the keys are locked, so that the client tries again. */
    void refuse() {
      answer(
          message instanceof WriteAll all
              ? new WriteAllReply(Collections.nCopies(all.writes().size(), new Locked()))
              : new Locked());
    }

    /** Replies in place of the receiver. */
    void answer(Message reply) {
      Reply forged = new Reply(hop.request(), hop.sequence(), Bytes.of(codec.encode(reply)));
      after(Duration.ofMillis(1), () -> node.received(leader, forged));
    }
  }

  @Override
  public World around(Peer self, World world, Supplier<Inbound> node) {
    starting = self;
    return new ForwardingWorld(world) {
      @Override
      public boolean send(Peer to, Message message) {
        if (self.isClient() && message instanceof Hop hop) {
          onRequest(new Request(world, node.get(), to, hop));
          return true;
        }
        if (message instanceof Reply reply
            && requests.containsKey(new RequestId(to, reply.request()))) {
          Request request = requests.get(new RequestId(to, reply.request()));
          Message body = request.change.apply(codec.decode(reply.body().array()));
          Reply changed = new Reply(reply.request(), reply.acked(), Bytes.of(codec.encode(body)));
          after(request.delay, () -> world.send(to, changed));
          return true;
        }
        return super.send(to, message);
      }
    };
  }

  /** A member opens its storage right after it has got its world. */
  @Override
  public ArcStorage around(ArcStorage storage) {
    storages.put(starting, storage);
    return storage;
  }
}
