package io.kringle.http;

import io.kringle.CallContext;
import io.kringle.KringleQueue;
import io.kringle.KringleServices;
import io.kringle.KringleTasks;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.UnfinishedException;
import io.kringle.auth.Role;
import io.kringle.http.model.Utf8;
import io.kringle.http.server.Response;
import io.kringle.spi.ClientFailureException;
import io.kringle.spi.GatewaySettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Streams by which clients do the work of this node. {@code GET /v1/services/{service}} makes a
 * client a service, and {@code GET /v1/queues/{queue}/work} one that runs tasks. It gets requests
 * as server-sent events, and answers each with a call of its own. It counts for as long as the
 * stream is open.
 */
final class WorkStreams {
  private static final int USUALLY_AT_ONCE = 1;

  /** For requests that do not say how long their callers wait, or that outlast them. */
  private static final Duration LONGEST = Duration.ofHours(1);

  private final KringleServices services;
  private final KringleTasks tasks;
  private final GatewaySettings config;
  private final StreamSlots slots;
  private final BodyReader answers;

  /** By the name of the stream, which is random: a client of another one cannot answer for it. */
  private final Map<String, Begun> open = new ConcurrentHashMap<>();

  /** By their names. Guarded by this. */
  private final Map<String, Served> served = new HashMap<>();

  private record Served(WorkDispatcher requests, ServingOptions terms, Registration registration) {}

  /**
   * The work of a node.
   *
   * @param answers reads what clients answer
   */
  WorkStreams(
      KringleServices services,
      KringleTasks tasks,
      GatewaySettings config,
      StreamSlots slots,
      BodyReader answers) {
    this.services = services;
    this.tasks = tasks;
    this.config = config;
    this.slots = slots;
    this.answers = answers;
  }

  /** A client becomes a service; several may serve together. */
  CompletionStage<Response> serve(Request request, String service) {
    ServingOptions terms = ServingOptions.of(request.query());
    boolean confirms = request.query().flag("confirm");
    return open(
        request,
        (events, concurrency) -> {
          WorkDispatcher.Worker offer = serve(service, terms, events, concurrency, confirms);
          return new Begun(service, offer, answers, () -> leave(service, offer));
        });
  }

  /** A client runs tasks of a queue. */
  CompletionStage<Response> work(Request request, String queue) {
    ResourceRequest[] needs = ServingOptions.needs(request.query());
    boolean confirms = request.query().flag("confirm");
    return open(
        request,
        (events, concurrency) -> {
          WorkDispatcher work = new WorkDispatcher();
          WorkDispatcher.Worker offer = work.new Worker(events, concurrency, confirms);
          work.add(offer);
          Registration registration =
              tasks
                  .queue(queue, byte[].class)
                  .needs(needs)
                  .workAsync((body, run) -> attempt(work, body, run), concurrency);
          return new Begun(
              queue,
              offer,
              answers.upTo(KringleQueue.MAX_RESULT_BYTES),
              () -> {
                registration.close();
                work.retire(offer);
              });
        });
  }

  /**
   * An attempt that a client makes. The node cancels it when it is over, but it completes only when
   * the client has a free slot again: until then the node starts no task in its place.
   */
  private static CompletionStage<Optional<?>> attempt(
      WorkDispatcher work, byte[] body, TaskContext run) {
    WorkDispatcher.Result answer =
        work.submit(
            number -> EventText.task(number, body, run),
            TaskOptions.MAX_DURATION,
            TaskOptions.MAX_DURATION);
    CompletableFuture<Optional<?>> outcome =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            answer.cancel(mayInterrupt);
            return isCancelled();
          }
        };
    var unused =
        answer
            .released()
            .thenCompose(released -> answer)
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    outcome.complete(Optional.of(result).filter(bytes -> bytes.length > 0));
                  } else {
                    outcome.completeExceptionally(failure);
                  }
                });
    return outcome;
  }

  /** What a stream does, and what has it get no further work. */
  private record Begun(
      String name, WorkDispatcher.Worker offer, BodyReader answers, Runnable retire) {
    /** A client that hands work back gets no more, or the same would come again for ever. */
    boolean handBack(long request) {
      retire.run();
      return offer.fail(request, UnfinishedException.notStarted("its client handed it back"));
    }
  }

  /** Begins the work of a stream. */
  private interface Beginning {
    Begun begin(EventQueue events, int concurrency);
  }

  private CompletionStage<Response> open(Request request, Beginning beginning) {
    int max = config.eventBuffer();
    int concurrency = request.query().count("concurrency").orElse(USUALLY_AT_ONCE);
    if (concurrency < 1 || concurrency > max) {
      throw new Problem.Refusal(400, "concurrency is 1 to " + max + ", not " + concurrency);
    }
    StreamSlots.Slot slot = slots.take();
    String name = UUID.randomUUID().toString();
    EventQueue events = new EventQueue(WorkDispatcher.maxEvents(concurrency));
    Begun begun;
    try {
      begun = beginning.begin(events, concurrency);
    } catch (IllegalArgumentException taken) {
      slot.release();
      throw new Problem.Refusal(409, String.valueOf(taken.getMessage()));
    }
    open.put(name, begun);
    return CompletableFuture.completedFuture(
        EventStream.response(
            EventText.serving("/v1/work/" + name),
            events,
            config.heartbeat(),
            () -> {
              slot.release();
              open.remove(name);
              begun.retire().run();
              begun.offer().disconnect();
            }));
  }

  private synchronized WorkDispatcher.Worker serve(
      String service, ServingOptions terms, EventQueue events, int concurrency, boolean confirms) {
    Served here = served.get(service);
    if (here != null && !here.terms().equals(terms)) {
      throw new IllegalArgumentException(
          "another client serves '"
              + service
              + "' here on other terms: remembered, idempotent, needs and anywhere have to agree");
    }
    WorkDispatcher requests = here == null ? new WorkDispatcher() : here.requests();
    WorkDispatcher.Worker offer = requests.new Worker(events, concurrency, confirms);
    requests.add(offer);
    if (here == null) {
      Registration registration =
          terms
              .applyTo(services.service(service, byte[].class, byte[].class))
              .handleAsync((body, call) -> ask(requests, terms, body, call));
      served.put(service, new Served(requests, terms, registration));
    }
    return offer;
  }

  /** A request whose answer is remembered goes on without its caller, which may ask again. */
  private static CompletionStage<byte[]> ask(
      WorkDispatcher requests, ServingOptions terms, byte[] body, CallContext call) {
    Duration time = call.timeLeft().isZero() ? LONGEST : call.timeLeft();
    long until = System.nanoTime() + time.toNanos();
    return requests.submit(
        number -> EventText.request(number, body, call, until),
        time,
        terms.keep().isPresent() ? time.plus(LONGEST) : time);
  }

  private synchronized void leave(String service, WorkDispatcher.Worker offer) {
    Served here = served.get(service);
    if (here != null && here.requests().retire(offer)) {
      served.remove(service);
      here.registration().close();
    }
  }

  /**
   * Takes the answer to a request; with {@code ?failed} the reason why there is none, and with
   * {@code ?returned} the request itself.
   */
  CompletionStage<Response> answer(Request request, String stream, String number) {
    long lookup = SubscriptionQuery.number(number, "the request", 1);
    boolean isFailed = request.query().flag("failed");
    boolean isReturned = request.query().flag("returned");
    Begun to = find(request, stream);
    return to.answers()
        .read(
            request,
            body -> {
              boolean isTaken;
              if (isFailed) {
                String reason = Utf8.decode(body).orElse("it failed");
                isTaken = to.offer().fail(lookup, new ClientFailureException(reason));
              } else {
                isTaken = isReturned ? to.handBack(lookup) : to.offer().complete(lookup, body);
              }
              return CompletableFuture.completedFuture(
                  isTaken
                      ? Response.of(204)
                      : Problem.of(404, "no caller waits for the answer to request " + lookup)
                          .response());
            });
  }

  /** A stream gets no further work, and ends when its client has answered what it has. */
  CompletionStage<Response> retire(Request request, String stream) {
    find(request, stream).retire().run();
    return CompletableFuture.completedFuture(Response.of(204));
  }

  private Begun find(Request request, String stream) {
    Begun begun = open.get(stream);
    if (begun == null || request.caller().nameDenial(Role.WORK, begun.name()).isPresent()) {
      throw new Problem.Refusal(404, "no such stream is open: " + stream);
    }
    return begun;
  }

  /** How many streams are open. */
  int count() {
    return open.size();
  }

  /** Ends every stream. */
  void close() {
    open.values()
        .forEach(
            begun -> {
              begun.retire().run();
              begun.offer().end();
            });
  }
}
