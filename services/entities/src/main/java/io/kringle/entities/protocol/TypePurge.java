package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Page;
import io.kringle.entities.messages.MaintenanceMessage.Purge;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/** Purges the entities of a type, page by page. It ends at the first failure. */
final class TypePurge {
  /** Half of one type's share at a single owner. */
  private static final int CONCURRENCY = Maintenance.MAX_REQUESTS / 4;

  private final MaintenanceClient client;
  private final String type;
  private final Consumer<Result<Long>> done;
  private final Deque<EntityId> waiting = new ArrayDeque<>();
  private Optional<String> next = Optional.empty();
  private int inFlight;
  private long purged;
  private boolean hasEnded;

  TypePurge(MaintenanceClient client, String type, Consumer<Result<Long>> done) {
    this.client = client;
    this.type = type;
    this.done = done;
  }

  void list(String from) {
    inFlight++;
    client.list(new ListEntities(type, from), then(this::listed));
  }

  private void listed(Page page) {
    waiting.addAll(page.entities());
    next = page.next();
  }

  private void proceed() {
    while (!hasEnded && inFlight < CONCURRENCY && !waiting.isEmpty()) {
      inFlight++;
      client.remove(new Purge(waiting.remove()), then(wasPresent -> purged += wasPresent ? 1 : 0));
    }
    if (!hasEnded && inFlight == 0) {
      next.ifPresentOrElse(this::list, () -> end(Result.ok(purged)));
    }
  }

  private <T> Consumer<Result<T>> then(Consumer<T> take) {
    return result -> {
      inFlight--;
      if (result instanceof Result.Ok<T> ok) {
        take.accept(ok.value());
        proceed();
      } else if (result instanceof Result.Failed<T> failed && !hasEnded) {
        fail(failed.failure());
      }
    };
  }

  private void fail(Failure cause) {
    String message = "stopped after purging " + purged + " entities; repeat it: " + cause.message();
    end(
        purged == 0 && inFlight == 0
            ? Result.failed(cause)
            : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, message));
  }

  private void end(Result<Long> result) {
    hasEnded = true;
    done.accept(result);
  }
}
