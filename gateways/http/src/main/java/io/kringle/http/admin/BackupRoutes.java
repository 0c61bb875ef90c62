package io.kringle.http.admin;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.KringleFuture;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.BackupJson;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The HTTP endpoints of backups. Even reading is a POST, so that the audit log records it. */
public final class BackupRoutes implements RouteProvider {
  /** The cursor of a cut has about 70 bytes for each arc. */
  private static final int MAX_CURSOR_BYTES = 1_000 * 1024;

  private static final List<Parameter> PLAN =
      List.of(
          integer("backup").required(),
          integer("base").required(),
          integer("recoveries").required());

  @Override
  public String tag() {
    return "backup";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        post(
                "readBackupPage",
                AdminPaths.BACKUP,
                ADMIN,
                "returns the next page of a [backup](../guides/backup.md#over-http)")
            .parameters(flag("partial"), flag("caches"), text("setAside"))
            .longRunning()
            .statuses(200, 413, 415)
            .accepts(Body.TEXT)
            .returns(BackupService.Page.class)
            .to(BackupRoutes::read),
        delete(
                "discardSetAside",
                AdminPaths.SET_ASIDE,
                ADMIN,
                "deletes a replica that this node has [set"
                    + " aside](../guides/recovery.md#lost-range)")
            .statuses(204)
            .to((request, number) -> noContent(service(request).discardSetAside(number))),
        post(
                "beginRestore",
                AdminPaths.RESTORE_BEGIN,
                ADMIN,
                "begins a restore into an empty ring, blocking clients")
            .parameters(PLAN)
            .longRunning()
            .statuses(200, 409)
            .returns(BackupJson.Begun.class)
            .to(BackupRoutes::begin),
        post("restorePage", AdminPaths.RESTORE_PAGES, ADMIN, "restores one page of a backup")
            .parameters(
                Stream.concat(PLAN.stream(), Stream.of(text("prefix"), flag("acceptDataLoss")))
                    .toList())
            .longRunning()
            .statuses(200, 409, 413, 415)
            .accepts(Body.BYTES)
            .returns(BackupJson.Written.class)
            .to(BackupRoutes::write),
        post(
                "finishRestore",
                AdminPaths.RESTORE_FINISH,
                ADMIN,
                "finishes a restore and admits clients again")
            .parameters(PLAN)
            .longRunning()
            .statuses(204, 409)
            .to(request -> noContent(conflicting(service(request).finish(plan(request))))));
  }

  private static CompletionStage<Response> begin(Request request) {
    return ok(conflicting(service(request).begin(plan(request))).thenApply(BackupJson.Begun::new));
  }

  private static BackupService service(Request request) {
    return request.node().feature(BackupService.class);
  }

  private static CompletionStage<Response> read(Request request) {
    return request.read(
        MAX_CURSOR_BYTES,
        body -> {
          Optional<String> cursor =
              Optional.of(new String(body, StandardCharsets.UTF_8)).filter(text -> !text.isEmpty());
          return ok(request.after(page(request, cursor)));
        });
  }

  private static KringleFuture<BackupService.Page> page(Request request, Optional<String> cursor) {
    BackupService service = service(request);
    Optional<String> setAside = request.query().text("setAside");
    if (setAside.isPresent()) {
      return service.readSetAside(setAside.get(), cursor);
    }
    boolean includesCaches = request.query().flag("caches");
    return request.query().flag("partial")
        ? service.readAvailable(cursor, includesCaches)
        : service.read(cursor, includesCaches);
  }

  private static CompletionStage<Response> write(Request request) {
    RestorePlan plan = plan(request);
    Optional<String> prefix = request.query().text("prefix");
    if (prefix.isPresent() && !request.query().flag("acceptDataLoss")) {
      throw badRequest(BackupJson.MERGE_WARNING + " Set acceptDataLoss=true to merge anyway.");
    }
    return request.read(
        BackupService.MAX_PAGE_BYTES,
        page -> {
          CompletionStage<Integer> merged =
              prefix.isPresent()
                  ? service(request).merge(plan, prefix.get(), page)
                  : service(request).write(plan, page).thenApply(done -> 0);
          return ok(conflicting(merged.thenApply(BackupJson.Written::new)));
        });
  }

  private static RestorePlan plan(Request request) {
    long backup = number(request, "backup");
    long base = number(request, "base");
    int recoveries = (int) Math.min(Integer.MAX_VALUE, number(request, "recoveries"));
    return validated(() -> new RestorePlan(backup, base, recoveries));
  }

  private static long number(Request request, String name) {
    return request.query().number(name).orElseThrow(() -> badRequest(name + " is required"));
  }
}
