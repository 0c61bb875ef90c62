package io.kringle.beside.compare;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Measures a Redis primary with two replicas, an append-only file and TLS, through Lettuce. Writes
 * are pipelined on one connection, and concurrent writes share one {@code WAIT} for a replica.
 *
 * <p>With {@code appendfsync always}, {@code WAIT} covers the sync too, because a replica syncs its
 * file before it sends anything. {@code WAITAOF} promises no more, and takes up to a second: the
 * replica composes its acknowledgement before that sync, and reports the sync only in the next one.
 */
final class RedisCluster implements Cluster {
  /** Redis writes its file before it responds, and syncs it as {@code appendfsync} says. */
  private static final String CONFIGURATION =
      """
      bind 127.0.0.1
      port 0
      save ""
      appendonly yes
      appendfsync %3$s
      repl-diskless-sync-delay 0
      tls-cert-file %1$s
      tls-key-file %2$s
      tls-ca-cert-file %1$s
      tls-auth-clients no
      tls-replication yes
      """;

  private static final String COMPARE_AND_SET =
      "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[1], ARGV[2]) and 1"
          + " or 0";

  private final RedisAsyncCommands<String, byte[]> writes;

  /** A separate connection, because {@code WAIT} delays all later commands of its own. */
  private final RedisAsyncCommands<String, byte[]> reads;

  private final String script;
  private final String version;

  /** Whether a {@code WAIT} is in flight. */
  private boolean waiting;

  /** Completes when the writes since the last {@code WAIT} are replicated; null without any. */
  private CompletableFuture<Void> batch;

  /**
   * Lets concurrent commands share a TLS record. Redis reads one record of a connection between two
   * writes of its file, so it would otherwise write and sync the file for each command.
   */
  private static final class SharedFlushes implements NettyCustomizer {
    @Override
    public void afterChannelInitialized(Channel channel) {
      channel.pipeline().addLast(new FlushConsolidationHandler(256, true));
    }
  }

  RedisCluster(Deployment deployment, String appendfsync) throws Exception {
    ServerCertificate tls = ServerCertificate.create(deployment.directory());
    for (int member = 0; member < MEMBERS; member++) {
      Files.writeString(
          deployment.data(member).resolve("redis.conf"),
          CONFIGURATION.formatted(tls.certificate(), tls.key(), appendfsync)
              + (member == 0 ? "" : "replicaof 127.0.0.1 " + deployment.port(0)));
      deployment.startServer(member, "./redis.conf --tls-port " + deployment.port(member));
    }
    RedisClient client =
        RedisClient.create(ClientResources.builder().nettyCustomizer(new SharedFlushes()).build());
    SslOptions trust = SslOptions.builder().trustManager(tls.certificate().toFile()).build();
    client.setOptions(ClientOptions.builder().sslOptions(trust).build());
    RedisCodec<String, byte[]> codec = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);
    RedisURI primary = RedisURI.create("rediss://" + deployment.address(0));
    writes = Deployment.await("Redis", () -> client.connect(codec, primary)).async();
    reads = client.connect(codec, primary).async();
    Deployment.await(
        "two replicas", () -> reads.info("replication").get().split("state=online").length == 3);
    script = writes.scriptLoad(COMPARE_AND_SET).get();
    version = reads.info("server").get().replaceAll("(?s).*redis_version:(\\S+).*", "$1");

    for (int member = 0; member < MEMBERS; member++) {
      SubscriberLog deliveries = deployment.deliveries(member);
      var subscriber =
          client.connectPubSub(codec, RedisURI.create("rediss://" + deployment.address(member)));
      subscriber.addListener(
          new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, byte[] message) {
              deliveries.accept(message);
            }
          });
      subscriber.sync().subscribe(TOPIC);
    }
  }

  @Override
  public String version() {
    return "Redis " + version;
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return reads.get(key);
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return replicated(writes.set(key, value));
  }

  @Override
  public CompletionStage<?> update(String key, UnaryOperator<byte[]> change) {
    String[] keys = {key};
    return get(key)
        .thenCompose(old ->
            replicated(
                writes.<Boolean>evalsha(
                    script, ScriptOutputType.BOOLEAN, keys, old, change.apply(old))))
        .thenCompose(written ->
            written
                ? CompletableFuture.completedFuture(null)
                : update(key, change).thenApply(done -> null));
  }

  /** Delays the result of a write, which has been sent, until a later {@code WAIT} returns. */
  private synchronized <T> CompletionStage<T> replicated(CompletionStage<T> write) {
    if (batch == null) {
      batch = new CompletableFuture<>();
    }
    CompletionStage<T> result = batch.thenCompose(replicated -> write);
    if (!waiting) {
      waitForBatch();
    }
    return result;
  }

  private synchronized void waitForBatch() {
    CompletableFuture<Void> covered = batch;
    batch = null;
    waiting = covered != null;
    if (waiting) {
      // Without a timeout, WAIT returns only when a replica has the writes. It may overtake a write
      // that another thread has just queued, which errs in Redis's favour.
      writes
          .waitForReplication(1, 0)
          .whenComplete((replicas, failure) -> {
            if (failure == null) {
              covered.complete(null);
            } else {
              covered.completeExceptionally(failure);
            }
            waitForBatch();
          });
    }
  }

  @Override
  public CompletionStage<?> publish(byte[] message) {
    return writes.publish(TOPIC, message);
  }
}
