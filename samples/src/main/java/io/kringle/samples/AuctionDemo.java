package io.kringle.samples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.EntityRef;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.NodeInfo;
import io.kringle.samples.Auction.Bid;
import io.kringle.samples.Auction.Command;
import io.kringle.samples.Auction.Lot;
import io.kringle.samples.Auction.Open;
import io.kringle.samples.ShoppingCart.Cart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Runs an {@link Auction} on three processes, and kills the one that hosts it between two bids. */
public final class AuctionDemo {
  private static final int MEMBERS = 3;
  private static final String LOT = "golden-kringle";
  private static final String RECORD = Auction.TYPE.storePrefix() + LOT;

  private AuctionDemo() {}

  /** Starts the members as child processes, and bids as a client. */
  public static void main(String... arguments) throws IOException {
    Map<String, Process> members = new HashMap<>();
    try {
      String seed = Member.start("", members);
      while (members.size() < MEMBERS) {
        Member.start(seed, members);
      }
      try (Kringle client = Kringle.builder().client().seeds(seed).startAndWait()) {
        bid(client, members);
      }
    } finally {
      members.values().forEach(Process::destroyForcibly);
    }
  }

  private static void bid(Kringle client, Map<String, Process> members) {
    await(client, () -> replicas(client).members().size() == MEMBERS);
    EntityRef<Command, Lot> lot = client.entities().of(Auction.TYPE).ref(LOT);
    lot.tell(new Open(Duration.ofSeconds(10))).await();
    System.out.println(lot.ask(new Bid("ann", 10)).await());

    String host = replicas(client).leader().orElseThrow();
    Objects.requireNonNull(members.get(host)).destroyForcibly().onExit().join();
    System.out.println("killed the auction's node");
    System.out.println(lot.ask(new Bid("bob", 12)).await());

    KringleMap<Cart> carts = client.store().map(ShoppingCart.TYPE.mapName(), Cart.class);
    await(client, () -> carts.get("bob").await().isPresent());
    System.out.println("too late: " + lot.ask(new Bid("ann", 20)).await());
    System.out.println("bob's cart: " + carts.get("bob").await().orElseThrow());
  }

  private static NodeInfo.Replica replicas(Kringle client) {
    return client.locate(RECORD).await().replica();
  }

  private static void await(Kringle client, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      client.clock().sleep(Duration.ofMillis(200));
    }
  }

  /** A member in a process of its own. */
  public static final class Member {
    private Member() {}

    /** Joins through the first argument, if it is not empty, and runs until its parent exits. */
    public static void main(String... arguments) throws IOException {
      String[] seeds = arguments[0].isEmpty() ? new String[0] : arguments;
      try (Kringle node =
          Kringle.builder().seeds(seeds).beforeJoin(Auction::register).startAndWait()) {
        System.out.println(node.id() + " " + node.endpoint());
        System.in.readAllBytes();
      }
    }

    /** Starts a member, adds its process under its id, and returns its address. */
    static String start(String seed, Map<String, Process> members) throws IOException {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      String classPath = System.getProperty("java.class.path");
      Process process =
          new ProcessBuilder(java, "-cp", classPath, Member.class.getName(), seed)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String line = process.inputReader(UTF_8).readLine();
      String[] words = Objects.requireNonNull(line, "a member did not start").split(" ", 2);
      members.put(words[0], process);
      return words[1];
    }
  }
}
