package io.kringle.transport.dns;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Looks up host names on threads of its own. Thread-safe.
 *
 * <p>Bounds: {@value #MAX_THREADS} threads, which end when idle, and {@value #MAX_QUEUED} waiting
 * names. Concurrent lookups of a name are merged, so a name that hangs takes one thread.
 */
public final class NameLookups {
  private static final int MAX_THREADS = 16;
  private static final int MAX_QUEUED = 1_024;
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** The lookups of all nodes in this JVM. The timeout lets the system try a second server. */
  public static final NameLookups SYSTEM =
      new NameLookups(SystemNames::lookUp, Duration.ofSeconds(15));

  private final NameService service;
  private final Duration timeout;
  private final ThreadPoolExecutor threads;
  private final Map<String, CompletableFuture<Result<List<InetAddress>>>> inFlight =
      new ConcurrentHashMap<>();

  /** A source of addresses that may block. */
  interface NameService {
    List<InetAddress> lookUp(String host) throws UnknownHostException;
  }

  NameLookups(NameService service, Duration timeout) {
    this.service = service;
    this.timeout = timeout;
    threads =
        DaemonThreads.pool(
            "kringle-resolver", MAX_THREADS, IDLE, new ArrayBlockingQueue<>(MAX_QUEUED));
  }

  /**
   * Starts a lookup. The future completes on any thread, and never exceptionally: with at least one
   * address, the preferred one first, or with a failure that names the host.
   */
  public CompletableFuture<Result<List<InetAddress>>> lookUp(String host) {
    CompletableFuture<Result<List<InetAddress>>> fresh = new CompletableFuture<>();
    CompletableFuture<Result<List<InetAddress>>> running = inFlight.putIfAbsent(host, fresh);
    if (running == null) {
      try {
        threads.execute(() -> run(host, fresh));
      } catch (RejectedExecutionException full) {
        inFlight.remove(host);
        fresh.complete(failed("too many lookups are waiting to resolve " + host));
      }
    }
    return (running == null ? fresh : running)
        .copy()
        .completeOnTimeout(
            failed("the name service does not respond for " + host),
            timeout.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void run(String host, CompletableFuture<Result<List<InetAddress>>> answer) {
    Result<List<InetAddress>> result = failed("the name " + host + " has no address");
    try {
      List<InetAddress> found =
          service.lookUp(host).stream().filter(each -> !each.isAnyLocalAddress()).toList();
      result = found.isEmpty() ? result : Result.ok(found);
    } catch (UnknownHostException unknown) {
      result =
          failed("the name " + host + " has no address (" + ConnectionFailures.UNKNOWN_HOST + ")");
    } finally {
      inFlight.remove(host);
      answer.complete(result);
    }
  }

  private static Result<List<InetAddress>> failed(String reason) {
    return Result.failed(Failure.Kind.UNAVAILABLE, reason);
  }
}
