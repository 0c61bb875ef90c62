package io.kringle.store.protocol;

import io.kringle.MemberList;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Role;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds back effects and indexes during a rolling upgrade. A leader of an earlier format would drop
 * them from the records that it writes. Once all members have been seen to keep them, it asks no
 * more.
 */
public final class FormatCheck {
  /** The first format that has them. */
  private static final int FORMAT = 6;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_WAITING = 16_384;
  private static final String WAY_OUT =
      "indexes and the effects of transactions need every server to have format " + FORMAT;

  private final Async<Boolean> ask;
  private final List<Consumer<Result<Boolean>>> waiting = new ArrayList<>();
  private Optional<Async<MemberList>> members = Optional.empty();
  private boolean hasPassed;

  /** Asks a member to check the ring. */
  public record Request() implements Message {}

  /** The response to {@link Request}, with the reason if the check has failed. */
  public record Response(Optional<String> obstacle) implements Message {}

  /** A client asks the owner of {@code member}. */
  public FormatCheck(Routing routing, Id member) {
    this.ask =
        done ->
            routing.ask(
                member,
                new Request(),
                AskOptions.within(TIMEOUT),
                result -> done.accept(read(result)));
    routing.onDeliver(
        Request.class,
        (delivery, request, responder) ->
            require(result ->
                responder.reply(
                    new Response(
                        result.fold(
                            _ -> Optional.empty(), failure -> Optional.of(failure.message()))))));
  }

  /** Registers the type numbers of the messages. */
  public static void register(Schema schema) {
    schema.addCarried(598, Request.class).addCarried(599, Response.class);
    schema.allowFromClients(Request.class, _ -> Requirement.role(Role.WRITE, Role.PUBLISH));
  }

  /** Lets a member find out by itself. */
  public void listWith(Async<MemberList> listing) {
    members = Optional.of(listing);
  }

  private static Result<Boolean> read(Result<Message> result) {
    if (result instanceof Result.Ok<Message>(Response(Optional<String> obstacle))) {
      return obstacle
          .<Result<Boolean>>map(reason -> Result.failed(Failure.Kind.UNAVAILABLE, reason))
          .orElse(Result.ok(true));
    }
    String reason = result.fold(_ -> "unexpected response", Failure::message);
    return Result.failed(
        result
            .denial()
            .orElseGet(() ->
                Failure.of(
                    Failure.Kind.UNAVAILABLE,
                    "cannot check the servers' versions (" + reason + "); " + WAY_OUT)));
  }

  /** Calls {@code done}, within this call if the check has passed before. */
  public void require(Consumer<Result<Boolean>> done) {
    if (hasPassed) {
      done.accept(Result.ok(true));
    } else if (waiting.size() >= MAX_WAITING) {
      done.accept(
          Result.failed(
              Failure.Kind.OVERLOADED,
              "too many calls wait for a check of the servers' versions; retry later"));
    } else if (waiting.add(done) && waiting.size() == 1) {
      members.map(FormatCheck::check).orElse(ask).start(this::checked);
    }
  }

  private static Async<Boolean> check(Async<MemberList> listing) {
    return done ->
        listing.start(result ->
            done.accept(
                result.then(ring ->
                    ring.reports().stream()
                        .filter(node -> node.format() < FORMAT)
                        .findFirst()
                        .<Result<Boolean>>map(node ->
                            Result.failed(
                                Failure.Kind.UNAVAILABLE,
                                WAY_OUT + "; upgrade " + node.member().name()))
                        .orElse(Result.ok(true)))));
  }

  private void checked(Result<Boolean> result) {
    hasPassed = result.isOk();
    List<Consumer<Result<Boolean>>> callers = List.copyOf(waiting);
    waiting.clear();
    callers.forEach(each -> each.accept(result));
  }
}
