package io.kringle.entities.protocol;

import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Page;
import io.kringle.entities.messages.MaintenanceMessage.Purge;
import java.util.function.Consumer;

/** Deletes all durable entities of a type, page by page. It ends at the first failure. */
final class TypePurge {
  /** Half of one type's share at a single owner. */
  private static final int CONCURRENCY = Maintenance.MAX_REQUESTS / 4;

  private final MaintenanceClient client;
  private final String type;
  private int inFlight;
  private long purged;

  TypePurge(MaintenanceClient client, String type) {
    this.client = client;
    this.type = type;
  }

  /** {@code done} receives the number of purged entities. */
  void start(String from, Consumer<Result<Long>> done) {
    purgeFrom(from).start(result -> done.accept(result.fold(Result::ok, this::stopped)));
  }

  private Async<Long> purgeFrom(String from) {
    Async<Page> listing = done -> client.list(new ListEntities(type, from), done);
    return listing.then(page ->
        Async.all(page.entities(), CONCURRENCY, this::purge)
            .then(all -> page.next().map(this::purgeFrom).orElse(Async.of(purged))));
  }

  private Async<Boolean> purge(EntityId entity) {
    return done -> {
      inFlight++;
      client.remove(
          new Purge(entity),
          result -> {
            inFlight--;
            purged += result.equals(Result.ok(true)) ? 1 : 0;
            done.accept(result);
          });
    };
  }

  private Result<Long> stopped(Failure cause) {
    String message = "stopped after purging " + purged + " entities; repeat it: " + cause.message();
    return purged == 0 && inFlight == 0
        ? Result.failed(cause)
        : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, message);
  }
}
