package io.kringle.http.work;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.Names;
import io.kringle.RingClient;
import io.kringle.ServiceException;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Responses;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** An event stream through which a client takes work, and the client's requests about it. */
public final class OpenStream {
  /** Leaves time to move the work within ten seconds, and for a balancer to skip a dead node. */
  private static final int MAX_SILENT_SECONDS = 6;

  private static final EndedJson SILENT =
      new EndedJson("the client has sent no heartbeat for " + MAX_SILENT_SECONDS + " s", true);

  private static final EndedJson SHED =
      new EndedJson("the node has no memory for the events that the client has not read", true);

  private static final int MAX_REPORTS = 4_096;
  private static final String UNREAD_REASON =
      "the client reported a failure with too long a reason";

  final String id;
  private final Request opening;
  private final String work;
  private final Assignee assignee;
  private final Runnable forget;

  /** Counted, not measured, so that a pause of this node does not add to them. */
  private final AtomicInteger silentSeconds = new AtomicInteger();

  private volatile boolean isClosed;

  OpenStream(String id, Request opening, String work, Assignee assignee, Runnable forget) {
    this.id = id;
    this.opening = opening;
    this.work = work;
    this.assignee = assignee;
    this.forget = forget;
  }

  /** Returns the path under which the client reports. */
  public String path() {
    return WorkRoutes.PATH + "/" + id;
  }

  /** Returns the response, which holds the slot until it ends. */
  public Response respond(byte[] first, EventQueue events, StreamSlots.Slot slot) {
    slot.onShutdown(() -> {
      assignee.retire(EndedJson.NODE_STOPS);
      events.end(EndedJson.NODE_STOPS);
    });
    if (opening.query().flag(StreamRegistry.HEARTBEATS.name())) {
      awaitHeartbeat(events);
    }
    return EventStream.forWork(
        opening,
        first,
        events,
        () -> assignee.retire(SHED),
        () -> {
          slot.release();
          close();
        });
  }

  /** Takes the work back, and forgets the stream. Idempotent. */
  public void close() {
    isClosed = true;
    forget.run();
    assignee.disconnect();
  }

  private void awaitHeartbeat(EventQueue events) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, opening.thread())
        .execute(() -> {
          if (silentSeconds.incrementAndGet() > MAX_SILENT_SECONDS) {
            events.end(SILENT);
            // A frozen client may never read up to the end.
            close();
          } else if (!isClosed) {
            awaitHeartbeat(events);
          }
        });
  }

  /** A consumer stays, because retiring would take back the messages that it is handling. */
  void retireWorker() {
    if (assignee instanceof WorkStreams.Session) {
      assignee.retire(EndedJson.NODE_STOPS);
    }
  }

  boolean belongsTo(String token) {
    return opening.caller().id().equals(token);
  }

  Optional<String> stall() {
    RingClient program = opening.program();
    return assignee.isStalled()
        ? Optional.of(
            "%s at %s finishes none of its work for %s; restart it"
                .formatted(program.name(), program.id(), Names.abbreviate(work)))
        : Optional.empty();
  }

  /** Any request counts as a heartbeat of the client. */
  Response handle(StreamRequest request) {
    silentSeconds.set(0);
    return switch (request.action()) {
      case REPORT -> {
        apply(
            checked(
                ItemReport.of(request.item(), Parameters.parse(request.uri()), request.body())));
        yield Response.of(204);
      }
      case REPORT_TOO_LARGE -> {
        ItemReport report =
            checked(
                ItemReport.of(
                    request.item(),
                    Parameters.parse(request.uri()),
                    UNREAD_REASON.getBytes(StandardCharsets.UTF_8)));
        if (report.isFailed()) {
          apply(report);
        } else {
          assignee.tooLarge(report.number());
        }
        yield Response.of(204);
      }
      case REPORT_ALL -> applyAll(RequestJson.parse(request.body(), WorkJson.ItemResults.class));
      case HEARTBEAT ->
          request.item().isEmpty()
                  || assignee.heartbeat(Parameters.number("the item number", request.item(), 1))
              ? Response.of(204)
              : Responses.problem(
                  404,
                  "task "
                      + request.item()
                      + " is no longer assigned to this worker: stop working on it");
      case CHANGE -> throw badRequest("this is not a shared stream");
      case CLOSE -> {
        assignee.retire(EndedJson.CLOSED);
        yield Response.of(204);
      }
    };
  }

  private ItemReport checked(ItemReport report) {
    assignee.check(report);
    return report;
  }

  /** A failure counts however long its reason is, which is cut. */
  private void checkSize(ItemReport report) {
    int max =
        report.error().isPresent() ? ServiceException.MAX_BODY_BYTES : assignee.maxResultBytes();
    if (report.body().length > max && !report.isFailed()) {
      if (report.error().isEmpty()) {
        assignee.tooLarge(report.number());
      }
      throw new ProblemException(413, "the result exceeds the maximum of " + max + " bytes");
    }
  }

  private void apply(ItemReport report) {
    checkSize(report);
    if (report.isReturned() && !assignee.staysAfterReturn()) {
      // The client gets no more items, or it would receive this one again forever.
      assignee.retire(EndedJson.CLOSED);
    }
    if (!assignee.apply(report)) {
      throw new ProblemException(
          404, "no caller is waiting any more for the result of item " + report.number());
    }
  }

  /** Checks all reports before it applies any. */
  private Response applyAll(WorkJson.ItemResults batch) {
    if (batch.results().size() > MAX_REPORTS) {
      throw badRequest("a batch may have up to " + MAX_REPORTS + " results");
    }
    List<WorkJson.Unaccepted> unaccepted = new ArrayList<>();
    for (ItemReport report :
        batch.results().stream().map(ItemReport::of).map(this::checked).toList()) {
      try {
        apply(report);
      } catch (ProblemException rejected) {
        ProblemJson problem = rejected.json();
        unaccepted.add(
            new WorkJson.Unaccepted(report.number(), problem.status(), problem.detail()));
      }
    }
    return Responses.json(200, new WorkJson.Reported(unaccepted));
  }
}
