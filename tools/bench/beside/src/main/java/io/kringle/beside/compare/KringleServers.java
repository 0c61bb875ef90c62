package io.kringle.beside.compare;

import io.kringle.Durability;
import io.kringle.Kringle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Runs Kringle as its guide does: {@code kringle init}, three servers, and a client with a token.
 */
final class KringleServers {
  private static final String COMMAND = ComparisonOptions.ROOT.resolve("kringle").toString();
  private static final int SAMPLE_KEYS = 32;

  private KringleServers() {}

  /** Writes the keys, certificates and settings of the ring. */
  static void initialize(Deployment deployment) throws IOException, InterruptedException {
    Deployment.run(
        new ProcessBuilder(
            COMMAND,
            "init",
            "--local",
            "--nodes=" + Deployment.forAllMembers(member -> "m" + member),
            "--port=" + Deployment.forAllMembers(deployment::port),
            "--http-port="
                + Deployment.forAllMembers(member -> deployment.peerAddress(member).split(":")[1]),
            deployment.directory().resolve("ring").toString()));
  }

  static KringleCluster start(Deployment deployment, Durability durability)
      throws IOException, InterruptedException {
    for (int member = 0; member < Cluster.MEMBERS; member++) {
      String settings = settings(deployment, "m" + member).toString();
      ProcessBuilder server = new ProcessBuilder(COMMAND, "node", "--config", settings);
      server.environment().put("KRINGLE_DURABILITY", durability.name().toLowerCase(Locale.ROOT));
      deployment.start(member, server);
    }
    Kringle client = Deployment.await("the ring", () -> connect(deployment));
    Deployment.await("three replicas of each arc", () -> isReplicated(client));
    // The subscriptions of one client would share their deliveries.
    for (int member = 0; member < Cluster.MEMBERS; member++) {
      KringleCluster.subscribe(connect(deployment), deployment.deliveries(member));
    }
    return new KringleCluster(client);
  }

  private static Path settings(Deployment deployment, String node) {
    return deployment.directory().resolve("ring").resolve(node).resolve("kringle.conf");
  }

  private static Kringle connect(Deployment deployment) {
    return Kringle.builder().config(settings(deployment, "client")).startAndWait();
  }

  private static boolean isReplicated(Kringle client) {
    return IntStream.range(0, SAMPLE_KEYS)
        .mapToObj(key -> client.locate("sample-" + key).await().replica())
        .allMatch(replica -> replica.members().size() == Cluster.MEMBERS);
  }
}
