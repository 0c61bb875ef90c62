package io.kringle.cli;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.Lease;
import io.kringle.PeerChannel;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.spi.MoveService;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The command moves an embedded node that has neither seeds nor a data directory. */
@Isolated("it looks at what commands print")
@Tag("long")
class RebalanceTest {
  private static final byte[] PAYLOAD = "payload".getBytes(UTF_8);

  private static Kringle startAt(double offset, Kringle founder) {
    return at(offset, founder).startAndWait();
  }

  private static KringleBuilder at(double offset, Kringle founder) {
    Id id = EvenIds.at(Id.ofHex(founder.id()).fraction() + offset, Id.ofKey("node " + offset));
    return Kringle.builder().seeds(founder.endpoint()).set("id", id.toString());
  }

  private static String run(Kringle node, String line) {
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      PrintWriter writer = new PrintWriter(err, true);
      String whole = line + " --node " + node.httpEndpoint().orElseThrow();
      assertThat(Main.execute(writer, writer, whole.split(" "))).as("%s", err).isZero();
      return printed.toString(UTF_8);
    } finally {
      System.setOut(original);
    }
  }

  /** A node that crashes during its move has left the ring, so the ring itself is healthy. */
  @Test
  void aRingWithFewerNodesThanReplicasHasAProblem() {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      assertThat(run(node, "rebalance"))
          .contains("problem: the ring has only 1 node for 3 replicas: add nodes")
          .doesNotContain("balanced");
    }
  }

  @Test
  void theCommandWaitsUntilAStoppedNodeIsBack(@TempDir Path data) {
    try (Kringle mover = Kringle.builder().http("127.0.0.1:0").startAndWait();
        Kringle second = startAt(0.1, mover)) {
      KringleBuilder third = at(0.1 + 1 / 3.0, mover).data(data);
      try (Kringle stopping = third.startAndWait()) {
        await().until(() -> second.members().list().await().members().size() == 3);
        await().until(() -> stopping.members().list().await().health().isOk());
      }
      StringWriter err = new StringWriter();
      String early = "rebalance --apply --timeout 2s --node " + mover.httpEndpoint().orElseThrow();
      PrintWriter writer = new PrintWriter(err, true);
      assertThat(Main.execute(writer, writer, early.split(" "))).isOne();
      assertThat(err.toString()).contains("within 2s", "is stopped").doesNotContain("--force");

      CompletableFuture<String> applied =
          CompletableFuture.supplyAsync(() -> run(mover, "rebalance --apply"));
      try (Kringle back = third.startAndWait()) {
        assertThat(Await.join(applied)).startsWith("balanced");
        assertThat(back.members().list().await().members()).hasSize(3);
      }
    }
  }

  private static KringleBuilder admitted(Path data, RingKey key, double position) {
    SigningKey own = NodeKeyFile.readOrCreate(data);
    Id id = EvenIds.at(position, Id.ofKey(data.toString()));
    Admission admission =
        Admission.of(
            SigningKey.publicKey(own.publicText()), Optional.of(id), "a", Duration.ofDays(365));
    NodeKeyFile.admit(data, key.admit(admission, Instant.now()).pem());
    return Kringle.builder().data(data).http("127.0.0.1:0");
  }

  @Test
  void aMemberMovesWithoutANewCertificateAndRestartsWithItsOriginalOne(@TempDir Path data)
      throws IOException {
    RingKey key = RingKey.create("test", Instant.now());
    KringleBuilder first = admitted(data.resolve("1"), key, 0);
    String certificate = Files.readString(data.resolve("1/node.crt"));
    try (Kringle second = admitted(data.resolve("2"), key, 0.1).startAndWait();
        Kringle third =
            admitted(data.resolve("3"), key, 0.1 + 1 / 3.0)
                .seeds(second.endpoint())
                .startAndWait()) {
      String moved;
      try (Kringle mover = first.seeds(second.endpoint()).startAndWait()) {
        String original = mover.id();
        mover.store().put("kept", "value").await();
        assertThat(run(third, "rebalance --apply")).startsWith("balanced");
        moved = mover.id();
        assertThat(moved).isNotEqualTo(original);
      }
      assertThat(data.resolve("1/node.crt")).hasContent(certificate);

      try (Kringle back = first.startAndWait()) {
        assertThat(back.id()).isEqualTo(moved);
        assertThat(back.store().get("kept").await().text()).contains("value");
      }
    }
  }

  @Test
  void theApplicationCarriesOnWhenItsNodeMovesInARingOfThree() throws IOException {
    try (Kringle mover = Kringle.builder().name("mover").http("127.0.0.1:0").startAndWait();
        Kringle second = startAt(0.1, mover);
        Kringle third = startAt(0.1 + 1 / 3.0, mover)) {
      List<String> seen = new CopyOnWriteArrayList<>();
      mover.store().put("kept", "value").await();
      mover.store().watch("watched", change -> seen.add("watch")).await();
      mover.topics().subscribe("news", message -> seen.add("topic")).await();
      mover.tasks().queue("jobs", String.class).work(task -> seen.add("task"));
      mover.services().service("echo").handle(request -> request);
      mover.peers().onMessage(message -> seen.add("peer"));
      mover.members().listen(change -> seen.add(change.member().id()));
      Lease lease = mover.leases().acquire("mine", Duration.ofHours(1), Await.LIMIT).await();
      await().until(() -> !run(mover, "rebalance").contains("problem:"));
      String blob =
          mover
              .blobs()
              .put(new ByteArrayInputStream(PAYLOAD), BlobOptions.DEFAULT.copies(1))
              .await()
              .id();
      assertThat(run(mover, "rebalance"))
          .contains("mover", "each record has only 2 replicas", "after 1 move: a node leads up");
      JsonNode move = new ObjectMapper().readTree(run(mover, "rebalance --json")).at("/moves/0");
      assertThat(move.path("from").asString()).isEqualTo(mover.id());
      String target = move.path("to").asString();

      MoveService moves = second.feature(MoveService.class);
      Lease otherMove = third.leases().acquire(MoveService.LEASE, Await.LIMIT, Await.LIMIT).await();
      moves.start(mover.id(), target, Await.LIMIT).await();
      await().until(() -> moves.status(mover.id()).await().detail().contains("another node"));
      otherMove.release().await();

      assertThat(run(mover, "rebalance --apply")).startsWith("balanced: a node leads up to 1.00");

      assertThat(mover.id()).isEqualTo(target);
      assertThat(mover.store().get("kept").await().text()).contains("value");
      second.store().put("watched", "now").await();
      second.topics().publish("news", "moved").await();
      second.tasks().queue("jobs", String.class).enqueue("work").await();
      // The other members have configured ids, which they cannot prove to a peer.
      try (Kringle client = Kringle.builder().client().seeds(second.endpoint()).startAndWait();
          PeerChannel channel = client.peers().connect(target).await()) {
        channel.send("moved").await();
      }
      await().until(() -> seen.containsAll(List.of("watch", "topic", "task", "peer", target)));
      assertThat(third.services().askId(target, "echo", PAYLOAD, Await.LIMIT).await())
          .isEqualTo(PAYLOAD);
      try (InputStream content = mover.blobs().read(blob, 0, PAYLOAD.length).await()) {
        assertThat(content).hasBinaryContent(PAYLOAD);
      }
      assertThat(third.leases().tryAcquire("mine", Await.LIMIT).await()).isEmpty();
      lease.release().await();
    }
  }
}
