package io.kringle.replication.records;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.Versioned;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves reads that accept stale data from a replica that need not be the leader. That is the local
 * replica, the owner's or a suggested one.
 */
final class StaleReads {
  private static final int MAX_IN_FLIGHT = 16_384;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private final RequestContext node;
  private final OperationClient client;
  private final Optional<RecordServer> server;
  private int inFlight;

  StaleReads(OperationClient client, Optional<RecordServer> server) {
    this.server = server;
    this.node = client.node;
    this.client = client;
  }

  /** Reads a key; {@code done} is called once, within the timeout. */
  void read(String key, Duration timeout, Consumer<Result<Versioned>> done) {
    if (inFlight >= MAX_IN_FLIGHT) {
      String reason = "too many reads that allow stale data are pending on this node; retry later";
      client.fail(done, Failure.Kind.OVERLOADED, reason);
      return;
    }
    inFlight++;
    new Read(key, node.deadline(timeout), done).begin();
  }

  /** One read, which is always either waiting for one reply or backing off. */
  private final class Read {
    private final RecordMessage.ReadStale request;
    private final Id id;
    private final long deadline;
    private final Consumer<Result<Versioned>> done;
    private final List<Id> asked = new ArrayList<>();
    private final Deque<Peer> hints = new ArrayDeque<>();

    /** Whether the read waits for the local replica, and the timer that ends this wait. */
    private boolean isLocal;

    private Timer expiry = Timer.NONE;

    Read(String key, long deadline, Consumer<Result<Versioned>> done) {
      this.request = new RecordMessage.ReadStale(key);
      this.id = Id.ofKey(key);
      this.deadline = deadline;
      this.done = done;
    }

    void begin() {
      isLocal = true;
      client.local.readReplica(() -> {
        if (server.isPresent()) {
          server.get().readStale(request.key(), this::onLocal);
        } else {
          onLocal(Optional.empty());
        }
        limitWait();
      });
    }

    private void limitWait() {
      if (isLocal) {
        // The disk is slow, and may never respond.
        long left = Math.max(0, deadline - node.world.now());
        expiry = node.world.after(Duration.ofNanos(left), () -> onLocal(Optional.empty()));
      }
    }

    private void onLocal(Optional<Versioned> local) {
      if (!isLocal) {
        return;
      }
      isLocal = false;
      boolean hasWaited = !expiry.equals(Timer.NONE);
      expiry.cancel();
      expiry = Timer.NONE;
      if (local.isPresent()) {
        finish(Result.ok(local.get()));
      } else if (hasWaited && node.world.now() >= deadline) {
        next();
      } else {
        sendToOwner();
      }
    }

    private AskOptions attemptOptions() {
      return client.attemptOptions(deadline, ATTEMPT_TIMEOUT);
    }

    private void sendToOwner() {
      asked.clear();
      hints.clear();
      node.routing.ask(id, request, attemptOptions(), this::onReply);
    }

    private void onReply(Result<Message> result) {
      if (result instanceof Result.Ok<Message> ok) {
        if (ok.value() instanceof DataReply.ReadReply found) {
          finish(Result.ok(found.versioned()));
          return;
        }
        if (ok.value() instanceof ClientMessage.NotLeader elsewhere) {
          elsewhere.leader().ifPresent(hints::addLast);
          hints.addAll(elsewhere.others());
        }
      }
      result.denial().ifPresentOrElse(denial -> finish(Result.failed(denial)), this::next);
    }

    private void next() {
      Optional<Peer> hint = nextHint();
      if (node.world.now() >= deadline) {
        finish(
            Result.failed(
                Failure.Kind.UNAVAILABLE,
                "no replica responded to the read (the hash of the key is " + id.brief() + ")"));
      } else if (hint.isPresent()) {
        asked.add(hint.get().id());
        node.routing.ask(hint.get(), request, attemptOptions(), this::onReply);
      } else {
        node.world.after(RETRY_DELAY, this::begin);
      }
    }

    private Optional<Peer> nextHint() {
      while (!hints.isEmpty()) {
        Peer hint = hints.removeFirst();
        if (!asked.contains(hint.id()) && !hint.id().equals(node.self().id())) {
          return Optional.of(hint);
        }
      }
      return Optional.empty();
    }

    private void finish(Result<Versioned> result) {
      inFlight--;
      done.accept(result);
    }
  }
}
