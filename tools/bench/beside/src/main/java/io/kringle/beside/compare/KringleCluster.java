package io.kringle.beside.compare;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.KringleTopics;
import io.kringle.NodeInfo;
import io.kringle.ScanOptions;
import io.kringle.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Measures Kringle through the default Java API of a member or a client. */
record KringleCluster(KringleStore store, KringleTopics topics) implements Cluster {
  KringleCluster(Kringle node) {
    this(node.store(), node.topics());
  }

  /** Starts a member in this JVM, with its data in memory. */
  static KringleCluster embed(Deployment deployment, int member)
      throws IOException, InterruptedException {
    if (member == 0) {
      deployment.startOtherJvms();
    }
    Kringle node =
        Kringle.builder()
            .listen(deployment.address(member))
            .seeds(Deployment.forAllMembers(deployment::address).split(","))
            .expect(MEMBERS)
            .durability(Durability.MEMORY)
            .startAndWait();
    Deployment.await("three replicas of each arc", () -> isReplicated(node.describe().await()));
    subscribe(node, deployment.deliveries(member));
    return new KringleCluster(node);
  }

  static void subscribe(Kringle node, SubscriberLog deliveries) {
    node.topics().subscribe(TOPIC, message -> deliveries.accept(message.payload())).await();
  }

  private static boolean isReplicated(NodeInfo node) {
    return node.arcs().size() >= MEMBERS
        && node.arcs().stream().allMatch(arc -> arc.members().size() == MEMBERS);
  }

  @Override
  public String version() {
    return "Kringle " + System.getProperty("bench.version");
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return store.get(key).onLoop().thenApply(entry -> entry.value().orElse(null));
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return store.put(key, value);
  }

  @Override
  public CompletionStage<?> update(String key, UnaryOperator<byte[]> change) {
    return store.update(key, old -> Update.set(change.apply(old.orElseThrow())));
  }

  @Override
  public CompletionStage<List<byte[]>> scan(String prefix, String from, int limit) {
    return scan(new ScanOptions(prefix, from, Optional.empty(), limit), new ArrayList<>());
  }

  /** Continues after a page that is shorter than its limit. */
  private CompletionStage<List<byte[]>> scan(ScanOptions options, List<byte[]> values) {
    return store
        .scan(options)
        .onLoop()
        .thenCompose(page -> {
          page.entries().forEach(entry -> values.add(entry.value().orElseThrow()));
          int missing = options.limit() - page.entries().size();
          return missing == 0 || page.next().isEmpty()
              ? CompletableFuture.completedFuture(values)
              : scan(options.withAfter(page.next()).withLimit(missing), values);
        });
  }

  @Override
  public CompletionStage<?> publish(byte[] message) {
    return topics.publish(TOPIC, message);
  }
}
