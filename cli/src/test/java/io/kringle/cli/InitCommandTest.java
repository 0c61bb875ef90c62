package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.auth.Claim;
import io.kringle.auth.InitialTokens;
import io.kringle.cli.support.Exit;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that {@code kringle init} writes, and rings that start from them. */
@Isolated("it looks at what commands print")
@Tag("long")
class InitCommandTest {
  @TempDir Path directory;
  private final StringWriter err = new StringWriter();
  private final List<Kringle> running = new ArrayList<>();

  @AfterEach
  void stopNodes() {
    running.forEach(Kringle::close);
  }

  /** Runs a command, in which {@code @} stands for the directory of the ring. */
  private int run(String line) {
    String[] words =
        Stream.of(line.split(" "))
            .map(word -> word.replace("@", file("").toString()))
            .toArray(String[]::new);
    return Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), words);
  }

  private String output(String line) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(line)).as("%s", err).isEqualTo(Exit.DONE);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8).strip();
  }

  private Path file(String name) {
    return directory.resolve("ring").resolve(name);
  }

  private NodeConfig settings(String node) {
    return NodeConfig.load(Optional.of(file(node + "/kringle.conf")), Map.of());
  }

  private static int freePort() {
    return Endpoint.parse(FreeAddresses.one()).port();
  }

  private Kringle startRingOfOne() {
    output("init --nodes a --local --port %d --http-port %d @".formatted(freePort(), freePort()));
    return start("a");
  }

  private Kringle start(String name) {
    Kringle node = Kringle.builder().config(file(name + "/kringle.conf")).startAndWait();
    running.add(node);
    return node;
  }

  @Test
  void onlyTheOwnerCanReadWhatItWrites() throws IOException {
    String printed = output("init --nodes a,b @");

    assertThat(printed).contains("kringle node --config b/kringle.conf").doesNotContain("kringle_");
    try (Stream<Path> all = Files.walk(file(""))) {
      assertThat(all.toList())
          .contains(file("a/node.key"), file("admin.token"), file("client/client.token"))
          .allSatisfy(path ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                  .as("%s", path)
                  .endsWith("------"));
    }
  }

  @Test
  void onlyARingThatCanBecomeOkIsWaitedFor() {
    assertThat(output("init --nodes a,b @/two")).contains("degraded").doesNotContain("--wait");
    assertThat(output("init --nodes a,b,c @/three")).endsWith("status --wait 2m");
  }

  @Test
  void anExistingDirectoryStaysAsItIs() throws IOException {
    output("init --nodes a @");
    String key = Files.readString(file("ring.key"));

    assertThat(run("init --nodes b @")).isEqualTo(Exit.FAILED);
    assertThat(file("ring.key")).hasContent(key);
    assertThat(file("b")).doesNotExist();
  }

  /** The last two fail after some files have been written. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a,a",
        "a,../b",
        "a:7400",
        "0.0.0.0",
        "client",
        "localhost,b,c",
        "a,b,c --port 1,2",
        "a,b --local --port 7069",
        "a --expires 1s",
        "a,admin.token"
      })
  void aFailureLeavesNothingBehind(String arguments) {
    assertThat(run("init --nodes " + arguments + " @")).isNotEqualTo(Exit.DONE);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void certificatesLastForYears() {
    output("init --nodes a --local @");

    String until =
        output("ring-key list --key @/ring.key").replaceAll("(?s).*\t([\\d-]{10})T.*", "$1");

    assertThat(LocalDate.parse(until)).isAfter(LocalDate.now(ZoneOffset.UTC).plusYears(9));
  }

  @Test
  void nodesOnSeveralMachinesListenEverywhereAndAdvertiseTheirHosts() {
    output("init --nodes a.example,192.0.2.2,2001:db8::3 @");
    NodeConfig last = settings("2001:db8::3");

    assertThat(last.listen()).hasToString("0.0.0.0:7400");
    assertThat(last.advertise()).contains(last.seeds().get(2));
    assertThat(last.seeds()).hasToString("[a.example:7400, 192.0.2.2:7400, [2001:db8::3]:7400]");
  }

  @Test
  void localNodesGetConsecutivePortsOnLoopback() {
    output("init --nodes a,b,c --local @");

    assertThat(settings("c").listen()).hasToString("127.0.0.1:7402");
    assertThat(settings("c").http()).contains(Endpoint.parse("127.0.0.1:7072"));
  }

  @Test
  void theClientCredentialWorksUntilItIsRevokedAndNeverReturns() throws IOException {
    output("init --nodes a --local --port %d --http-port %d @".formatted(freePort(), freePort()));
    Path initial = file("a/" + InitialTokens.FILE);
    String hashes = Files.readString(initial);
    String token = Files.readString(file("client/client.token")).strip();
    Kringle node = start("a");
    try (Kringle client = start("client")) {
      client.store().put("greeting", "hello").await();
    }
    assertThat(output("get greeting --profile @/admin.profile")).isEqualTo("hello");
    assertThat(output("get greeting --profile @/client/client.profile")).isEqualTo("hello");
    assertThat(initial).doesNotExist();

    output("token revoke " + token + " --profile @/admin.profile");
    node.close();
    Files.writeString(initial, hashes);
    start("a");

    assertThatThrownBy(() -> start("client")).hasMessageContaining("revoked");
    assertThat(run("get greeting --profile @/admin.profile --token " + token)).isNotZero();
    assertThat(output("token list --profile @/admin.profile").lines()).hasSize(1);
  }

  @Test
  void revocationEndsCreatedTokensAndListsThemWithTheirSchedules() throws IOException {
    startRingOfOne();
    String admin = " --profile @/admin.profile";
    String leaked = output("token create leaked --role admin" + admin);
    String child = output("token create child --role admin --token " + leaked + admin);
    output("schedule put mail tick body --every 1h --token " + child + admin);

    String listed = output("token revoke " + leaked + admin);

    assertThat(listed.lines()).hasSize(2);
    assertThat(listed).contains("revoked token", "child", "kept schedule tick of queue mail");
    assertThat(run("token list --token " + child + admin)).isNotZero();
    assertThat(output("schedule list" + admin)).contains("tick");
  }

  @Test
  void theRingKeyStandsInForALostTokenOfTheProfileButNotForARevokedOne() throws IOException {
    Kringle node = startRingOfOne();
    String token = Files.readString(file("admin.token")).strip();
    node.store().delete(Claim.ofToken(token).orElseThrow().key()).await();

    assertThat(output("token list --profile @/admin.profile")).contains("client");
    assertThat(run("token list --profile @/admin.profile --token " + token)).isNotZero();
    Files.move(file("ring.key"), file("offline.key"));
    assertThat(run("token list --profile @/admin.profile")).isNotZero();
    Files.move(file("offline.key"), file("ring.key"));

    String client = Files.readString(file("client/client.token"));
    output("token revoke " + client.strip() + " --profile @/admin.profile");
    Files.writeString(file("admin.token"), client);
    assertThat(run("token list --profile @/admin.profile")).isNotZero();
    assertThat(err.toString()).contains("revoked");
  }

  @Test
  void aCertificateForAnotherHostIsNotBlamedOnItsIssuer() throws IOException {
    output("init --nodes a --local --port %d --http-port %d @".formatted(freePort(), freePort()));
    Files.move(admit("a", "--hosts a.example"), file("a/node.crt"), StandardCopyOption.ATOMIC_MOVE);
    start("a");

    assertThat(run("status --profile @/admin.profile")).isEqualTo(Exit.UNAVAILABLE);
    assertThat(err.toString()).contains("--hosts").doesNotContain("--ca");
  }

  @Test
  void aClientWithoutTheCredentialIsToldToGetAToken() {
    String seed = startRingOfOne().endpoint();

    for (String mode : List.of("", "require")) {
      assertThatThrownBy(() ->
              Kringle.builder().client().seeds(seed).set("security.mode", mode).startAndWait())
          .hasMessageContaining("access token");
    }
  }

  @Test
  void theRingKeyRenewsAdmitsAndRevokesNodes() throws IOException {
    Kringle first = startRingOfOne();
    Files.move(admit("a", "--expires 700d"), file("a/node.crt"), StandardCopyOption.ATOMIC_MOVE);
    String until =
        output("ring-key list --key @/ring.key").replaceAll("(?s).*\t([\\d-]{10})T.*", "$1");
    Await.await()
        .pollInSameThread()
        .until(() -> output("ring --json --profile @/admin.profile").contains(until));

    Files.move(admit("d", "--name d --hosts 127.0.0.1"), file("d/node.crt"));
    Files.copy(file("a/kringle.conf"), file("d/kringle.conf"));
    Kringle added =
        Kringle.builder()
            .config(file("d/kringle.conf"))
            .name("d")
            .set("expect", "0")
            .set("advertise", "")
            .listen("127.0.0.1:0")
            .http("127.0.0.1:0")
            .startAndWait();
    running.add(added);
    String url = "https://" + added.httpEndpoint().orElseThrow();
    String list = "token list --ca @/ring.crt --token-file @/admin.token --node " + url;
    Await.await()
        .pollInSameThread()
        .untilAsserted(() -> assertThat(output(list)).contains("client"));

    Files.writeString(file("d/revoked.txt"), output("ring-key revoke a --key @/ring.key") + "\n");
    assertThatThrownBy(() -> Await.join(first.ended())).hasMessageContaining("was revoked");
  }

  @Test
  void admittingANewHostExtendsTheCertificateOfTheClientFolder() throws IOException {
    output("init --nodes a,b,c @");
    String before = Files.readString(file("client/ring.crt"));

    admit("d", "--name d --hosts d");

    assertThat(file("client/ring.crt"))
        .hasSameTextualContentAs(file("ring.crt"))
        .content()
        .isNotEqualTo(before);
  }

  private Path admit(String node, String options) throws IOException {
    String key = output("node-key --data @/" + node);
    String certificate = output("ring-key admit --key @/ring.key --node " + key + " " + options);
    return Files.writeString(directory.resolve("issued.crt"), certificate);
  }
}
