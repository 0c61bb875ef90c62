package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage.Written;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends the values of a node in order, a few MiB at a time. A value in flight has several copies,
 * and a leader would only send the excess back. The callers bound the values that wait.
 */
final class ValueSender {

  private static final long MAX_BYTES = 4 << 20;

  private final World world;
  private final ServiceClient client;
  private final Window window = new Window(MAX_BYTES);

  ValueSender(World world, ServiceClient client) {
    this.world = world;
    this.client = client;
  }

  /** Sends a write. If it has to wait for the whole timeout, it fails without being sent. */
  void send(
      CacheKey key,
      LeaderRequest<Written> write,
      int bytes,
      Duration timeout,
      Consumer<Result<Written>> done) {
    long deadline = world.now() + timeout.toNanos();
    window.submit(
        bytes,
        release -> {
          if (world.now() - deadline >= 0) {
            release.run();
            done.accept(
                Result.failed(
                    Failure.Kind.OVERLOADED, "the ring does not take cache values fast enough"));
            return;
          }

          client.call(
              CacheLayout.shardOf(key),
              write,
              timeout,
              result -> {
                release.run();
                done.accept(result);
              });
        });
  }
}
