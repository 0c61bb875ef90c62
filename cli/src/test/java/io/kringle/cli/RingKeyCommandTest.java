package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.security.EnrollmentServer;
import io.kringle.cli.support.Exit;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.node.files.SecretFile;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Invitation;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** How a person admits nodes to a ring. What the nodes make of it is in {@code SecuredRingTest}. */
@Isolated("it looks at what commands print")
class RingKeyCommandTest {
  @TempDir Path directory;

  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), arguments);
  }

  private String output(String... arguments) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(arguments)).as("%s", err).isEqualTo(Exit.DONE);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8).strip();
  }

  private String key() {
    return directory.resolve("ring.key").toString();
  }

  private Path node(int number) {
    return directory.resolve("node-" + number);
  }

  private Credentials admit(int number, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("ring-key", "admit", "--key", key(), "--node"));
    arguments.add(output("node-key", "--data", node(number).toString()));
    arguments.addAll(List.of(more));
    return Credentials.admitted(
        NodeKeyFile.readOrCreate(node(number)), output(arguments.toArray(String[]::new)));
  }

  @Test
  void aNodeIsAdmittedRenewedAndRevoked() {
    assertThat(output("ring-key", "create", "--key", key(), "--name", "bakery"))
        .contains("the key of 'bakery ring ");

    Credentials first = admit(1, "--name", "oven-1", "--expires", "1h");
    Credentials renewed = admit(1, "--name", "oven-1");
    Credentials other = admit(2);

    assertThat(renewed.id()).isEqualTo(first.id()).isNotEqualTo(other.id());
    // Real time: the test has a day to get here.
    assertThat(Duration.between(Instant.now(), renewed.until()).toDays()).isEqualTo(3649);
    assertThat(output("ring-key", "list", "--key", key()).lines()).hasSize(3);
    assertThat(output("ring-key", "revoke", "--key", key(), "oven-1").lines()).hasSize(1);
    assertThat(run("ring-key", "revoke", "--key", key(), "oven-9")).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void aRenewalKeepsTagsAndHostsUnlessTheyAreGiven() {
    output("ring-key", "create", "--key", key());
    admit(1, "--tags", "gpu,zone=a", "--hosts", "a.test");

    admit(1);
    assertThat(output("ring-key", "list", "--key", key()))
        .endsWith("\ttags=gpu,zone=a\thosts=a.test");
    admit(1, "--tags", "", "--hosts", "b.test");
    assertThat(output("ring-key", "list", "--key", key())).endsWith("Z\thosts=b.test");
  }

  @Test
  void admitRejectsDuplicateNameAndRevokedKey() {
    output("ring-key", "create", "--key", key());
    admit(1, "--name", "oven");
    String other = output("node-key", "--data", node(2).toString());
    String[] taken = {"ring-key", "admit", "--key", key(), "--node", other, "--name", "oven"};

    assertThat(run(taken)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("'oven' is the name of the node with the key");
    output("ring-key", "revoke", "--key", key(), "oven");
    assertThat(output("ring-key", "list", "--key", key())).endsWith("revoked");
    assertThat(run(taken)).isEqualTo(Exit.DONE);
    String revoked = output("node-key", "--data", node(1).toString());
    assertThat(run("ring-key", "admit", "--key", key(), "--node", revoked)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("was revoked: delete node.key");
  }

  @Test
  void revokingOneNameRevokesEveryCertificateOfTheKey() {
    output("ring-key", "create", "--key", key());
    admit(1, "--name", "a");
    admit(1, "--name", "b");
    admit(1);

    assertThat(Revocation.parse(output("ring-key", "revoke", "--key", key(), "b")).key())
        .isEqualTo(output("node-key", "--data", node(1).toString()));
    assertThat(output("ring-key", "list", "--key", key()).lines())
        .allMatch(line -> line.endsWith("revoked"))
        .extracting(line -> line.split("\t", -1)[3])
        .containsExactly("a", "b", "b");
  }

  @Test
  void aReplacementKeyKeepsIdsNamesAndRevocations() throws IOException {
    output("ring-key", "create", "--key", key());
    Credentials before = admit(1, "--name", "kept");
    admit(2, "--name", "gone");
    output("ring-key", "revoke", "--key", key(), "gone");
    Files.delete(Path.of(key()));
    String next = directory.resolve("next.key").toString();

    output("ring-key", "create", "--key", next, "--replaces", key());

    String kept = output("node-key", "--data", node(1).toString());
    Credentials after =
        Credentials.admitted(
            NodeKeyFile.readOrCreate(node(1)),
            output("ring-key", "admit", "--key", next, "--node", kept));
    assertThat(after.id()).isEqualTo(before.id());
    assertThat(output("ring-key", "list", "--key", next).lines())
        .last()
        .asString()
        .contains("\tkept\t");
    assertThat(before.trusting(output("ring-key", "certificate", "--key", next)).issuerNames())
        .hasSize(2)
        .containsAll(after.issuerNames());
    String gone = output("node-key", "--data", node(2).toString());
    assertThat(run("ring-key", "admit", "--key", next, "--node", gone)).isEqualTo(Exit.USAGE);
  }

  @Test
  void anInvitationFromAFileOrStandardInputRenewsWithoutRenaming() throws IOException {
    output("ring-key", "create", "--key", key());
    admit(1, "--name", "oven");
    String data = node(1).toString();
    PrintStream out = System.out;
    InputStream in = System.in;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      CompletableFuture<Integer> invite =
          CompletableFuture.supplyAsync(
              () -> run("ring-key", "invite", "--key", key(), "--at", "127.0.0.1:0", "--uses", "2"),
              task -> new Thread(task, "invite").start());
      Await.await().until(() -> printed.toString(StandardCharsets.UTF_8).endsWith("\n"));
      Path file = directory.resolve("invitation");
      SecretFile.create(file, printed.toString(StandardCharsets.UTF_8));
      System.setIn(new ByteArrayInputStream(printed.toByteArray()));

      assertThat(run("ring-key", "accept", "--data", data)).isEqualTo(Exit.DONE);
      assertThat(run("ring-key", "accept", "--data", data, "--invitation-file", file.toString()))
          .isEqualTo(Exit.DONE);
      assertThat(Await.join(invite)).isEqualTo(Exit.DONE);
    } finally {
      System.setOut(out);
      System.setIn(in);
    }
    assertThat(output("ring-key", "list", "--key", key()).lines())
        .hasSize(3)
        .allMatch(line -> line.contains("\toven\t"));
  }

  @Test
  void createDoesNotOverwriteExistingKeyFile() throws IOException {
    output("ring-key", "create", "--key", key());
    String before = Files.readString(Path.of(key()));

    assertThat(run("ring-key", "create", "--key", key())).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains("cannot create " + key() + ": the file already exists");
    assertThat(Files.readString(Path.of(key()))).isEqualTo(before);
  }

  @Test
  void malformedKeyIsUsageError() {
    output("ring-key", "create", "--key", key());

    assertThat(run("ring-key", "admit", "--key", key(), "--node", "nonsense"))
        .isEqualTo(Exit.USAGE);
    assertThat(run("ring-key", "accept", "nonsense", "--data", node(1).toString()))
        .isEqualTo(Exit.USAGE);
  }

  @Test
  void onlyMachinesWithTheInvitationGetACertificate() throws IOException {
    RingKey ring = RingKey.create("bakery", Instant.now());
    try (EnrollmentServer desk =
        new EnrollmentServer(
            new Endpoint("127.0.0.1", 0), ring.credentials(), InstantSource.system())) {
      Invitation invitation = Invitation.to(ring, new Endpoint("127.0.0.1", desk.port()));
      CompletableFuture<Integer> came =
          CompletableFuture.supplyAsync(
              () -> serve(desk, invitation, ring), task -> new Thread(task, "desk").start());
      Invitation guessed = new Invitation(invitation.at(), invitation.ring(), "guessed");
      Invitation elsewhere = new Invitation(invitation.at(), "other", invitation.secret());

      assertThat(accept(guessed)).isEqualTo(Exit.FAILED);
      assertThat(err.toString()).contains("the secret of the invitation is invalid");
      assertThat(accept(elsewhere)).isEqualTo(Exit.FAILED);
      assertThat(err.toString()).contains("could not prove that it holds the ring's signing key");
      assertThat(accept(invitation)).isEqualTo(Exit.DONE);
      assertThat(Await.join(came)).isEqualTo(1);
    }
    assertThat(Files.readString(node(1).resolve("node.crt"))).contains("BEGIN CERTIFICATE");
  }

  private int accept(Invitation invitation) {
    return run("ring-key", "accept", invitation.toString(), "--data", node(1).toString());
  }

  private static int serve(EnrollmentServer desk, Invitation invitation, RingKey ring) {
    try {
      return desk.serve(
          invitation,
          1,
          Instant.now().plusSeconds(60),
          (key, name) ->
              ring.admit(
                      RingKey.Admission.of(key, Optional.empty(), "node", Duration.ofDays(1)),
                      Instant.now())
                  .pem());
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static double[] shares(Stream<Id> ids) {
    return EvenIds.ledShares(ids.sorted().toList());
  }

  @Test
  void foundersAreEvenlySpacedAndARevokedMemberFreesItsPlace() {
    output("ring-key", "create", "--key", key());
    Id first = admit(1, "--expect", "3").id();

    Id second = admit(2, "--expect", "3", "--name", "second").id();
    Id third = admit(3, "--expect", "3").id();
    assertThat(Arrays.stream(shares(Stream.of(first, second, third))))
        .allMatch(share -> Math.abs(share - 1 / 3.0) < 0.001);

    output("ring-key", "revoke", "--key", key(), "second");
    assertThat(admit(4).id().distanceTo(second).fraction()).isLessThan(0.001);
    assertThat(admit(5, "--expect", "3").id().distanceTo(first).fraction()).isGreaterThan(0.16);
  }

  @Test
  void concurrentAdmissionsGetDifferentGapsBesideUnlistedMembers() throws IOException {
    output("ring-key", "create", "--key", key());
    Id unlisted = Id.ofKey("unlisted");
    Path members =
        Files.writeString(directory.resolve("status.json"), "{\"id\":\"" + unlisted + "\"}");
    List<CompletableFuture<Integer>> runs =
        Stream.generate(() -> SigningKey.create().publicText())
            .limit(7)
            .map(node ->
                CompletableFuture.supplyAsync(
                    () ->
                        run(
                            "ring-key",
                            "admit",
                            "--key",
                            key(),
                            "--node",
                            node,
                            "--members",
                            members.toString()),
                    task -> new Thread(task).start()))
            .toList();
    assertThat(runs).allMatch(each -> each.join() == Exit.DONE);

    Stream<Id> ids =
        output("ring-key", "list", "--key", key())
            .lines()
            .map(line -> Id.ofHex(line.split("\t", -1)[1]));
    assertThat(Arrays.stream(shares(Stream.concat(ids, Stream.of(unlisted)))))
        .allMatch(share -> Math.abs(share - 0.125) < 0.002);
    Files.writeString(members, "{}");
    assertThat(
            run(
                "ring-key",
                "invite",
                "--key",
                key(),
                "--at",
                "127.0.0.1:0",
                "--members",
                members.toString()))
        .isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("contains no node id");
  }
}
