package io.kringle.cli;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.cli.support.Exit;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.spi.MoveService;
import io.kringle.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Embedded members that share a credential from {@code ring-key admit --group}. */
@Isolated("it looks at what commands print")
@Tag("integration")
class GroupMembersTest {
  private final StringWriter err = new StringWriter();
  private final List<Kringle> nodes = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void createRingKey() {
    run("ring-key create", Exit.DONE);
  }

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private String run(String line, int exit) {
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      PrintWriter writer = new PrintWriter(err, true);
      String whole = line + " --key " + directory.resolve("ring.key");
      assertThat(Main.execute(writer, writer, whole.split(" "))).as("%s", err).isEqualTo(exit);
      return printed.toString(UTF_8);
    } finally {
      System.setOut(original);
    }
  }

  private Path admit(String group) throws IOException {
    return Files.writeString(
        directory.resolve(group), run("ring-key admit --group " + group, Exit.DONE));
  }

  private Kringle start(KringleBuilder builder) {
    Kringle node = builder.startAndWait();
    nodes.add(0, node);
    return node;
  }

  @Test
  void aGroupIsListedRenewedAndRevokedOnlyWithConsent() throws IOException {
    admit("shop");
    admit("shop");
    assertThat(run("ring-key list", Exit.DONE).lines())
        .hasSize(2)
        .allMatch(line -> line.contains("\tgroup\t"));

    assertThat(run("ring-key revoke shop", Exit.USAGE)).isEmpty();
    assertThat(err.toString()).contains("without handing over their data");
    assertThat(run("ring-key list", Exit.DONE)).doesNotContain("revoked");
    assertThat(run("ring-key revoke shop --accept-data-loss", Exit.DONE).lines()).hasSize(2);
    run("ring-key revoke group", Exit.NOT_FOUND);
    run("ring-key admit --group shop --hosts a.test", Exit.USAGE);
    run("ring-key admit", Exit.USAGE);
  }

  @Test
  @Tag("long")
  void membersGetEvenSharesMoveAndEndWithTheirCredential() throws IOException {
    Path servers = admit("servers");
    Path shop = admit("shop");
    Kringle server = start(Kringle.builder().credential(servers));
    KringleBuilder inMemory = Kringle.builder().credential(shop).seeds(server.endpoint());
    KringleBuilder onDisk =
        Kringle.builder().credential(shop).seeds(server.endpoint()).data(directory.resolve("data"));
    Kringle first = start(inMemory);
    Kringle second = start(onDisk);
    List<Id> ids = nodes.stream().map(node -> Id.ofHex(node.id())).sorted().toList();
    assertThat(Arrays.stream(EvenIds.ledShares(ids)))
        .allMatch(share -> share > 0.24 && share < 0.38);
    server.store().put("kept", "value").await();

    await().until(() -> server.members().list().await().health().isOk());
    Id before = Id.ofHex(second.id());
    String moved = EvenIds.at(before.fraction() + 0.05, before).toString();
    MoveService moves = server.feature(MoveService.class);
    moves.start(second.id(), moved, Await.LIMIT).await();
    await().until(() -> second.id().equals(moved));
    await()
        .ignoreExceptions()
        .until(() -> moves.status(moved).await().state() == MoveService.State.IDLE);

    Files.writeString(
        servers,
        run("ring-key revoke shop --accept-data-loss", Exit.DONE),
        StandardOpenOption.APPEND);
    for (Kringle member : List.of(first, second)) {
      assertThatThrownBy(() -> Await.join(member.ended()))
          .hasMessageContaining("group 'shop' was revoked");
    }
    assertThatThrownBy(inMemory::startAndWait).hasMessageContaining("group 'shop' was revoked");

    admit("shop");
    Kringle back = start(onDisk);
    assertThat(back.id()).isEqualTo(moved);
    await().until(() -> back.health().await().isReady());
    assertThat(back.store().get("kept").await().text()).contains("value");
  }
}
