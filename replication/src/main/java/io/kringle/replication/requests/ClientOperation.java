package io.kringle.replication.requests;

import io.kringle.common.Deadline;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Sends one request to the leader for its key, and retries until a reply or the deadline. */
public final class ClientOperation extends Deadline {
  private static final long MIN_BACK_OFF_MILLIS = 10;
  private static final int MAX_DOUBLINGS = 4;
  private static final long MAX_BACK_OFF_MILLIS = 200;

  /**
   * A write that was rejected for lack of space, or by a closed arc, is not retried with less time
   * left than this. A retry that is in flight at the deadline would turn a definite failure into an
   * unknown outcome.
   */
  private static final long LAST_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Failure NO_LEADER =
      Failure.of(
          Failure.Kind.UNAVAILABLE,
          "the key's range has no leader that can reach a majority of its replicas");

  private final OperationClient client;
  private final RequestContext node;
  private final Id id;
  private final long deadline;
  private final Consumer<Result<ClientMessage.Reply>> done;

  private ClientMessage request;

  /** Whether the caller has lost interest. The operation then ends instead of retrying. */
  BooleanSupplier isAbandoned = () -> false;

  /** Turns the request into the message of one attempt. */
  UnaryOperator<ClientMessage> toAttempt = UnaryOperator.identity();

  /** The peers tried since the last back-off, and those still to try. */
  private final List<Id> asked = new ArrayList<>(1);

  private final List<Peer> hints = new ArrayList<>();
  private Optional<Id> unreachable = Optional.empty();

  private Timer backOff = Timer.NONE;
  private Failure refusal = NO_LEADER;

  /** Whether the last reply was {@link ClientMessage.Blocked}, which also a reader is told. */
  private boolean isBlocked;

  private int backOffs;
  private long sentAt;

  /** Replies to earlier attempts are ignored. */
  private int attempt;

  /** Whether the request is at a leader now, and whether an earlier attempt may be in a log. */
  private boolean sent;

  private boolean maybeAppended;
  private boolean isBeginning;
  private boolean finished;

  ClientOperation(
      OperationClient client,
      Id id,
      ClientMessage request,
      long deadline,
      Consumer<Result<ClientMessage.Reply>> done) {
    this.client = client;
    this.node = client.node;
    this.id = id;
    this.request = request;
    this.deadline = deadline;
    this.done = done;
  }

  /** Starts. Even an immediate failure reaches the caller in a later step. */
  void begin() {
    isBeginning = true;
    next();
    isBeginning = false;
  }

  /** Starts after a failed attempt within a batch. */
  void resume(boolean wasMaybeAppended, Optional<Id> wasUnreachable) {
    maybeAppended = wasMaybeAppended;
    unreachable = wasUnreachable;
    backOff();
  }

  /** Sends the request to the leader, or looks up the leader first. */
  private void next() {
    if (finished) {
      return;
    }
    if (isAbandoned.getAsBoolean()) {
      expire();
      return;
    }
    if (client.isMember() && client.server().leads(id)) {
      int mine = ++attempt;
      sending(client.server().applied(id));
      client.local.send(toAttempt.apply(request), reply -> onReply(mine, reply));
      return;
    }
    Optional<LeaderCache.Known> known = client.known(id);
    if (known.isPresent() && isNew(known.get().leader())) {
      send(known.get().leader());
    } else {
      locate(Optional.empty());
    }
  }

  private boolean isNew(Peer peer) {
    return !asked.contains(peer.id()) && !peer.id().equals(node.self().id());
  }

  private void send(Peer leader) {
    asked.add(leader.id());
    int mine = ++attempt;
    sending(client.applied(id));
    Consumer<Result<Message>> onResult =
        result -> {
          if (result instanceof Result.Ok<Message> ok
              && ok.value() instanceof ClientMessage.Reply r) {
            if (r instanceof ClientMessage.NotLeader elsewhere) {
              redirected(mine, leader, elsewhere);
            } else {
              onReply(mine, r);
            }
          } else if (result.denial().isEmpty()) {
            lost(mine, leader);
          } else if (!finished) {
            // Only a token that was replaced since can have permitted an earlier attempt.
            finish(Result.failed(result.denial().get()));
          }
        };
    client.sendAttempt(leader, toAttempt.apply(request), deadline, onResult);
  }

  /** Restamps the request with the log index, unless an earlier attempt may have had an effect. */
  private void sending(long applied) {
    sent = true;
    sentAt = node.world.now();
    if (request instanceof ClientMessage.Mutation mutation && !maybeAppended) {
      request = mutation.bornAt(applied);
    }
  }

  private void redirected(int number, Peer refusing, ClientMessage.NotLeader elsewhere) {
    if (finished || number != attempt) {
      return;
    }
    sent = false;
    refusal = NO_LEADER;
    isBlocked = false;
    unreachable = Optional.of(refusing.id());
    Optional<Peer> cached =
        client.leaders.redirect(id, refusing, elsewhere.leader())
            ? client.known(id).map(LeaderCache.Known::leader).filter(this::isNew)
            : Optional.empty();
    if (cached.isPresent()) {
      send(cached.get());
    } else {
      take(elsewhere);
    }
  }

  private void lost(int number, Peer leader) {
    if (!finished && number == attempt) {
      maybeAppended = true;
      sent = false;
      refusal = isBlocked ? refusal : NO_LEADER;
      unreachable = Optional.of(leader.id());
      client.leaders.forget(id);
      backOff();
    }
  }

  private void onReply(int number, ClientMessage.Reply reply) {
    if (finished || number != attempt) {
      return;
    }
    sent = false;
    refusal = NO_LEADER;
    isBlocked = reply instanceof ClientMessage.Blocked;
    switch (reply) {
      case ClientMessage.NotLeader elsewhere -> {
        client.leaders.forget(id);
        take(elsewhere);
      }
      case ClientMessage.Dropped _ -> {
        maybeAppended = true;
        backOff();
      }
      case ClientMessage.Forgotten forgotten -> restart(forgotten.applied());
      case ClientMessage.Busy _ -> {
        refusal =
            Failure.of(
                Failure.Kind.OVERLOADED,
                "the node that leads the key's range has too many pending operations, or the disks"
                    + " of its replicas are behind; retry later");
        backOff();
      }
      case ClientMessage.OutOfSpace outOfSpace ->
          refused(Failure.of(Failure.Kind.UNAVAILABLE, outOfSpace.message()));
      case ClientMessage.QuotaReached quota -> fail(Failure.Kind.UNAVAILABLE, quota.message());
      case ClientMessage.Blocked blocked -> onBlocked(blocked);
      case ClientMessage.Rejection rejected -> rejected(rejected);
      case ClientMessage.NoMajority _ -> backOff();
      default -> {
        if (reply.appliedIndex() != ClientMessage.Reply.NO_INDEX) {
          client.leaders.advance(id, reply.appliedIndex());
        }
        finish(Result.ok(reply));
      }
    }
  }

  private void rejected(ClientMessage.Rejection rejection) {
    if (rejection.isTransient()) {
      refused(Failure.of(rejection.kind(), rejection.reason()));
    } else {
      fail(rejection.kind(), rejection.reason());
    }
  }

  /** Fails without a retry. An earlier attempt that got no reply may still take effect. */
  private void fail(Failure.Kind kind, String reason) {
    boolean isInDoubt =
        maybeAppended && (kind == Failure.Kind.UNAVAILABLE || kind == Failure.Kind.OVERLOADED);
    finish(Result.failed(isInDoubt ? Failure.Kind.OUTCOME_UNKNOWN : kind, reason));
  }

  private void refused(Failure reason) {
    refusal = reason;
    if (!maybeAppended && deadline - node.world.now() < LAST_RETRY_NANOS) {
      finish(Result.failed(reason));
    } else {
      backOff();
    }
  }

  /** The leader may hold the next attempt, so a write without enough time left ends now. */
  private void onBlocked(ClientMessage.Blocked reply) {
    if (reply.followsWait()
        && node.world.now() - sentAt >= Duration.ofMillis(MAX_BACK_OFF_MILLIS).toNanos()) {
      // The leader has done the waiting, and a longer pause would forfeit the place in line.
      backOffs = 0;
    }
    if (request instanceof ClientMessage.Mutation || !reply.followsWait()) {
      refused(reply.failure());
    } else {
      refusal = reply.failure();
      backOff();
    }
  }

  /** Handles {@code Forgotten}. A retry is safe only if every earlier attempt was answered. */
  private void restart(long applied) {
    client.leaders.advance(id, applied);
    if (maybeAppended) {
      finish(
          Result.failed(
              Failure.Kind.OUTCOME_UNKNOWN,
              "the outcome of this write to "
                  + id.brief()
                  + " is unknown: so many later writes followed that the store no longer remembers"
                  + " it"));
    } else {
      sending(applied);
      sent = false;
      backOff();
    }
  }

  /** Asks a peer for the leader, or without one the owner of the id. */
  private void locate(Optional<Peer> peer) {
    int mine = ++attempt;
    peer.ifPresent(each -> asked.add(each.id()));
    client.lookups.ask(
        id, peer, unreachable, client.attemptOptions(deadline), result -> located(mine, result));
  }

  private void located(int number, Result<Message> result) {
    if (finished || number != attempt) {
      return;
    }
    Message reply =
        result instanceof Result.Ok<Message> ok ? ok.value() : ClientMessage.NotLeader.UNKNOWN;
    if (reply instanceof ClientMessage.Located found) {
      client.leaders.remember(found.status().arc(), found.leader(), found.status().applied());
      if (!found.status().arc().contains(id)) {
        backOff();
      } else if (request instanceof ClientMessage.Locate) {
        finish(Result.ok(found));
      } else if (found.leader().id().equals(node.self().id())) {
        backOff();
      } else {
        send(found.leader());
      }
    } else if (reply instanceof ClientMessage.NotLeader elsewhere) {
      take(elsewhere);
    } else {
      backOff();
    }
  }

  /** Follows each hint once, then backs off. */
  private void take(ClientMessage.NotLeader elsewhere) {
    hints.addAll(elsewhere.others());
    elsewhere.leader().ifPresent(leader -> hints.add(0, leader));
    hints.removeIf(hint -> !isNew(hint));
    if (hints.isEmpty()) {
      backOff();
    } else {
      locate(Optional.of(hints.remove(0)));
    }
  }

  private void backOff() {
    attempt++;
    asked.clear();
    hints.clear();
    long mean =
        Math.min(
            MAX_BACK_OFF_MILLIS, MIN_BACK_OFF_MILLIS << Math.min(backOffs++, MAX_DOUBLINGS + 1));
    long wait = mean / 2 + node.world.random().nextLong(mean);
    backOff = node.world.after(Duration.ofMillis(wait), () -> client.whenRoom(this::next));
  }

  @Override
  protected void expire() {
    boolean mutation = request instanceof ClientMessage.Mutation;
    if (mutation && (maybeAppended || sent)) {
      finish(
          Result.failed(
              Failure.Kind.OUTCOME_UNKNOWN, "no response from the leader of " + id.brief()));
    } else {
      boolean isBusy = refusal.kind() == Failure.Kind.OVERLOADED;
      Failure reason = mutation || isBlocked || isBusy ? refusal : NO_LEADER;
      String silence = sent || maybeAppended ? ", or its leader is too slow to answer" : "";
      // A client that is cut off cannot know whether the range has a leader.
      String cause =
          reason.equals(NO_LEADER)
              ? node.ring.problem().orElse(reason.message() + silence)
              : reason.message();
      finish(Result.failed(reason.kind(), cause + " (key id " + id.brief() + ")"));
    }
  }

  private void finish(Result<ClientMessage.Reply> result) {
    finished = true;
    client.inFlight.cancel(this);
    backOff.cancel();
    if (isBeginning) {
      client.later(done, result, OperationClient.bytes(result));
    } else {
      done.accept(result);
    }
  }
}
