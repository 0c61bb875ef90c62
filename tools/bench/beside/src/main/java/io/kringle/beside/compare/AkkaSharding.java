package io.kringle.beside.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.serialization.JSerializer;
import com.typesafe.config.ConfigFactory;
import io.kringle.bench.EntityBenchmark;
import io.kringle.bench.measure.EchoActors;
import io.kringle.bench.measure.Machine;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;

/**
 * Runs {@link EntityBenchmark} on both Kringle and Akka Cluster Sharding, to compare them. Akka has
 * its default settings, and a serializer that copies the payload, as Kringle does with a {@code
 * byte[]}.
 */
final class AkkaSharding implements EchoActors {
  private static final EntityTypeKey<Echo> TYPE = EntityTypeKey.create(Echo.class, "echo");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private static final String CONFIG =
      """
      akka.loglevel = ERROR
      akka.actor.provider = cluster
      akka.actor.serializers.echo = "%s"
      akka.actor.serialization-bindings { "%s" = echo }
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
      akka.cluster.seed-nodes = ["akka://sharding@%s"]
      akka.cluster.min-nr-of-members = %d
      """;

  private final ActorSystem<Void> system;
  private final ClusterSharding sharding;
  private final List<Process> others = new ArrayList<>();

  private record Echo(byte[] payload, ActorRef<byte[]> replyTo) {}

  private AkkaSharding(String address, String seed) {
    String config =
        CONFIG.formatted(
            EchoSerializer.class.getName(),
            Echo.class.getName(),
            address.substring(address.indexOf(':') + 1),
            seed,
            Cluster.MEMBERS);
    system =
        ActorSystem.create(
            Behaviors.empty(), "sharding", ConfigFactory.load(ConfigFactory.parseString(config)));
    sharding = ClusterSharding.get(system);
    sharding.init(
        Entity.of(
            TYPE,
            context ->
                Behaviors.receiveMessage(message -> {
                  message.replyTo().tell(message.payload());
                  return Behaviors.same();
                })));
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    System.exit(EntityBenchmark.run(given, Optional.of(AkkaSharding::start)) ? 0 : 1);
  }

  private static AkkaSharding start() throws IOException, InterruptedException {
    List<String> addresses = FreeAddresses.of(Cluster.MEMBERS);
    String seed = addresses.get(0);
    AkkaSharding first = new AkkaSharding(seed, seed);
    for (String address : addresses.subList(1, addresses.size())) {
      first.others.add(
          Machine.jvm(Member.class.getName(), address, seed)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start());
    }
    long begin = System.nanoTime();
    while (first.membersUp() < Cluster.MEMBERS) {
      if (System.nanoTime() - begin > START_TIMEOUT.toNanos()) {
        first.close();
        throw new IOException("Akka formed no cluster within " + START_TIMEOUT);
      }
      Pause.of(Duration.ofMillis(100));
    }
    // Each region must register before the shards are allocated, or it gets none until a rebalance.
    Pause.of(Duration.ofSeconds(4));
    return first;
  }

  private long membersUp() {
    var members = akka.cluster.typed.Cluster.get(system).state().getMembers();
    return StreamSupport.stream(members.spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  @Override
  public String version() {
    return akka.Version.current();
  }

  /** Akka's own stage would send each reply through the common pool, which costs it time. */
  @Override
  public CompletionStage<?> ask(String key, byte[] payload) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    sharding
        .entityRefFor(TYPE, key)
        .<byte[]>ask(replyTo -> new Echo(payload, replyTo), TIMEOUT)
        .whenCompleteAsync(
            (reply, failure) -> {
              if (failure == null) {
                result.complete(reply);
              } else {
                result.completeExceptionally(failure);
              }
            },
            Runnable::run);
    return result;
  }

  /** Skips the orderly exit from the cluster, which would hand over every shard. */
  @Override
  public void close() {
    others.forEach(other -> other.destroyForcibly().onExit().join());
    ((ExtendedActorSystem) Adapter.toClassic(system)).guardian().stop();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  /** A member in a child process, which exits when its standard input closes. */
  static final class Member {
    private Member() {}

    public static void main(String[] given) throws IOException {
      new AkkaSharding(given[0], given[1]);
      System.in.readAllBytes();
      Runtime.getRuntime().halt(0);
    }
  }

  /** Writes the length of the payload, the payload and the path of the receiver of the reply. */
  public static final class EchoSerializer extends JSerializer {
    private final ActorRefResolver resolver;

    public EchoSerializer(ExtendedActorSystem system) {
      resolver = ActorRefResolver.get(Adapter.toTyped(system));
    }

    @Override
    public int identifier() {
      return 7_400;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object message) {
      Echo echo = (Echo) message;
      byte[] path = resolver.toSerializationFormat(echo.replyTo()).getBytes(UTF_8);
      return ByteBuffer.allocate(Integer.BYTES + echo.payload().length + path.length)
          .putInt(echo.payload().length)
          .put(echo.payload())
          .put(path)
          .array();
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
      int end = Integer.BYTES + ByteBuffer.wrap(bytes).getInt();
      return new Echo(
          Arrays.copyOfRange(bytes, Integer.BYTES, end),
          resolver.resolveActorRef(new String(bytes, end, bytes.length - end, UTF_8)));
    }
  }
}
