package io.kringle.node.hosts;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.node.hosts.HostMessage.HostFailure;
import io.kringle.node.hosts.HostMessage.HostRequest;
import io.kringle.node.hosts.HostMessage.HostResponse;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a host, as a member sees it: its names, and the requests that it has not answered.
 *
 * <p>Invariant: each request ends once, at the latest when the session does.
 */
final class HostSession {
  final Peer peer;
  final long number;
  final Grant grant;
  final Map<Name, RemoteHost> names = new LinkedHashMap<>();

  /** The checks since the host was last heard. A pause of this node does not add to them. */
  int silentChecks;

  private final LayerContext node;
  private final Consumer<RemoteHost> onDeclined;
  private final Set<Pending> pending = new LinkedHashSet<>();

  private boolean isEnded;

  private static final class Pending {
    final Consumer<String> lost;

    Pending(Consumer<String> lost) {
      this.lost = lost;
    }
  }

  HostSession(
      LayerContext node, Peer peer, long number, Grant grant, Consumer<RemoteHost> onDeclined) {
    this.node = node;
    this.peer = peer;
    this.number = number;
    this.grant = grant;
    this.onDeclined = onDeclined;
  }

  boolean isWaiting() {
    return !pending.isEmpty();
  }

  void ask(
      RemoteHost host,
      Message request,
      Duration timeout,
      Consumer<Result<Message>> done,
      Consumer<String> lost) {
    Pending call = new Pending(lost);
    pending.add(call);
    if (isEnded) {
      // The host may still get the request, but nothing must wait for that.
      node.world().after(Duration.ZERO, () -> end("it does not respond"));
    }
    Bytes body = Bytes.of(node.codec().encode(request));
    node.routing()
        .ask(
            peer,
            new HostRequest(host.offer.name(), number, body),
            AskOptions.within(timeout),
            result -> {
              if (pending.remove(call)) {
                result.ifOkOrElse(
                    response -> done.accept(unwrap(host, response)),
                    failure -> failed(failure, done, lost));
              }
            });
  }

  private Result<Message> unwrap(RemoteHost host, Message response) {
    silentChecks = 0;
    if (response instanceof HostFailure failure) {
      if (failure.kind() == Failure.Kind.NO_SERVICE) {
        onDeclined.accept(host);
      }
      return Result.failed(failure.kind(), failure.reason());
    }
    try {
      return response instanceof HostResponse carrier
          ? Result.ok(node.codec().decode(carrier.response().array()))
          : invalid(response.getClass().getSimpleName());
    } catch (MalformedMessageException malformed) {
      return invalid(malformed.getMessage());
    }
  }

  private Result<Message> invalid(@Nullable String reason) {
    return Result.failed(
        Failure.Kind.REFUSED, "host " + peer + " sent an invalid response: " + reason);
  }

  private void failed(Failure failure, Consumer<Result<Message>> done, Consumer<String> lost) {
    switch (failure.kind()) {
      case TIMEOUT ->
          done.accept(Result.failed(failure.kind(), "host " + peer + ": " + failure.message()));
      case TOO_LARGE, OVERLOADED -> done.accept(Result.failed(failure));
      default -> lost.accept(describeLoss(failure.message()));
    }
  }

  private String describeLoss(String reason) {
    return "host " + peer.id().brief() + " was lost: " + reason;
  }

  void end(String reason) {
    isEnded = true;
    List<Pending> abandoned = List.copyOf(pending);
    pending.clear();
    abandoned.forEach(call -> call.lost.accept(describeLoss(reason)));
  }
}
