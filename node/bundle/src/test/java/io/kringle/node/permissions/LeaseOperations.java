package io.kringle.node.permissions;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.node.permissions.NamedOperations.BACKGROUND;
import static io.kringle.node.permissions.Operations.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DetachedLease;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Lease;
import io.kringle.Registration;
import io.kringle.SingletonSlot;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The rows of the permission matrix for leases, singletons and pools. */
record LeaseOperations(Operations table) {
  void add() {
    leases();
    pools();
  }

  private void add(String title, Function<Caller, CompletionStage<?>> run, Role... roles) {
    table.add(title, Scope.NAME, run, roles);
  }

  private void leases(
      String title, BiFunction<KringleLeases, String, CompletionStage<?>> run, Role... roles) {
    add("leases." + title, at -> run.apply(at.client().leases(), at.name()), roles);
  }

  /** Adds an operation on a detached lease that a member has acquired. */
  private void detached(
      String title,
      BiFunction<KringleLeases, DetachedLease, CompletionStage<?>> run,
      Role... roles) {
    add(
        "leases." + title,
        at ->
            at.member()
                .leases()
                .acquireDetached(at.name(), "holder", TIME, TIME)
                .thenCompose(lease -> run.apply(at.client().leases(), lease)),
        roles);
  }

  private void leases() {
    Duration ttl = KringleLeases.MIN_TTL;
    add(
        "leases.acquire",
        at ->
            at.client()
                .leases()
                .acquire(at.name(), ttl, TIME)
                .thenCompose(lease -> outlasts(at, lease, ttl.multipliedBy(2))),
        WORK);
    leases(
        "tryAcquire",
        (leases, name) ->
            leases.tryAcquire(name, TIME).thenCompose(lease -> lease.orElseThrow().release()),
        WORK);
    leases(
        "acquireDetached",
        (leases, name) -> leases.acquireDetached(name, "holder", TIME, TIME),
        WORK);
    detached(
        "renew",
        (leases, lease) ->
            leases
                .renew(lease.name(), lease.token())
                .thenCompose(renewed -> leases.renew(lease.name(), lease.token(), lease.ring())),
        WORK);
    detached("release", (leases, lease) -> leases.release(lease.name(), lease.token()), WORK);
    detached(
        "release in a ring",
        (leases, lease) -> leases.release(lease.name(), lease.token(), lease.ring()),
        WORK);
    detached("revoke", (leases, lease) -> leases.revoke(lease.name(), lease.token()), ADMIN);
    leases("status", KringleLeases::status, MONITOR, WORK);
    leases("list", (leases, name) -> leases.list(name, "", 10), MONITOR);
    add(
        "singletons.run" + BACKGROUND,
        at -> {
          CompletableFuture<SingletonSlot> started = new CompletableFuture<>();
          Registration singleton =
              at.client()
                  .singletons()
                  .run(
                      at.name(),
                      1,
                      slot -> {
                        started.complete(slot);
                        return () -> {};
                      });
          return started.thenRun(singleton::close);
        },
        WORK);
    add(
        "singletons.list",
        at -> {
          Registration singleton = at.member().singletons().run(at.name(), 1, slot -> () -> {});
          return at.member()
              .singletons()
              .list(at.name(), "", 1)
              .thenCompose(listed -> at.client().singletons().list(at.name(), "", 1))
              .whenComplete((listed, failure) -> singleton.close());
        },
        MONITOR);
  }

  /** Releases a lease after it has been renewed beyond its time to live. */
  private static CompletionStage<?> outlasts(Caller at, Lease lease, Duration time) {
    CompletableFuture<Boolean> isValid = new CompletableFuture<>();
    at.member().clock().after(time, () -> isValid.complete(lease.isValid()));
    return isValid
        .thenAccept(valid -> assertThat(valid).isTrue())
        .thenCompose(held -> lease.release());
  }

  private void pool(String title, Function<KringlePool, CompletionStage<?>> run, Role... roles) {
    add(
        "pool." + title,
        at ->
            at.member()
                .leases()
                .pool(at.name())
                .add("r")
                .thenCompose(added -> run.apply(at.client().leases().pool(at.name()))),
        roles);
  }

  private void pools() {
    leases("pools", (leases, name) -> leases.pools(name, "", 10), MONITOR);
    pool("add", pool -> pool.add("s"), ADMIN);
    pool("remove", pool -> pool.remove("r"), ADMIN);
    pool("acquire", pool -> pool.acquire(TIME, TIME).thenCompose(Lease::release), WORK);
    pool(
        "tryAcquire",
        pool -> pool.tryAcquire(TIME).thenCompose(lease -> lease.orElseThrow().release()),
        WORK);
    pool("acquireDetached", pool -> pool.acquireDetached("holder", TIME, TIME), WORK);
    pool("status", pool -> pool.status("", 10), MONITOR);
  }
}
