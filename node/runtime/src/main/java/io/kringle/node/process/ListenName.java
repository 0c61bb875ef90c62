package io.kringle.node.process;

import io.kringle.common.Failure;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Endpoint;
import io.kringle.transport.dns.LocalAddresses;
import io.kringle.transport.dns.NameLookups;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Waits for the name in {@code kringle.listen}, which may be late or stale in a new pod. */
final class ListenName {
  private static final Logger LOG = Logs.get(ListenName.class);
  private static final long RETRY_MILLIS = 1_000;
  private static final int RETRIES_PER_LOG_LINE = 5;

  private ListenName() {}

  /** Blocks until the host stands for this machine, and throws if the timeout passes first. */
  static void await(Endpoint listen, Duration timeout) {
    long begun = System.nanoTime();
    for (int retries = 0; listen.isName(); retries++) {
      Optional<String> problem =
          NameLookups.SYSTEM
              .lookUp(listen.host())
              .join()
              .fold(ListenName::problem, (Failure failure) -> Optional.of(failure.message()));
      if (problem.isEmpty()) {
        return;
      } else if (System.nanoTime() - begun >= timeout.toNanos()) {
        throw ApiFailures.cannotStart("cannot listen on " + listen + ": " + problem.get());
      } else if (retries % RETRIES_PER_LOG_LINE == 0) {
        LOG.info("waiting to listen on {}: {}", listen, problem.get());
      }
      new CompletableFuture<Boolean>()
          .completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private static Optional<String> problem(List<InetAddress> addresses) {
    InetAddress first = addresses.get(0);
    return LocalAddresses.isLocal(first)
        ? Optional.empty()
        : Optional.of("its address, " + first.getHostAddress() + ", is not one of this machine");
  }
}
