package io.kringle.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.cli.Main;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Connects pages of Chromium through a ring, and through coturn, which {@code -Dkringle.turnserver}
 * may name. Times are printed and not asserted, since they depend on the load of the machine.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class WebRtcBrowserTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SECRET = "sesame";

  /** Joins, and echoes on every incoming channel. */
  private static final String JOIN =
      """
      async (options) => {
        const { join } = await import('/webrtc/kringle-webrtc.js');
        window.keys = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign']);
        window.peer = await join({ ...options, keys, timeout: 60000 });
        Object.assign(window, { errors: [], callers: [] });
        peer.onerror = (error) => errors.push(error.message);
        peer.onconnection = ({ peerId, channel }) => {
          callers.push(peerId);
          channel.onmessage = ({ data }) => channel.send(`echo ${data}`);
        };
        return peer.id;
      }\
      """;

  private static final String CALL = "async (id) => { window.call = await peer.connect(id); }";
  private static final String ECHO =
      """
      () => new Promise((resolve, reject) => {
        call.channel.onmessage = ({ data }) => resolve(data);
        setTimeout(() => reject(new Error('no echo')), 60000);
        call.channel.send('hello');
      })\
      """;

  @TempDir static Path directory;
  private static List<String> origins;
  private static Path config;
  private static Process turn;
  private static Kringle first;
  private static Kringle second;
  private static Playwright playwright;
  private static Browser browser;

  private final List<String> faults = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    URI relay = URI.create("turn://" + FreeAddresses.one());
    turn = startTurn(relay);
    origins = FreeAddresses.of(3).stream().map(address -> "http://" + address).toList();
    config =
        Files.writeString(
            directory.resolve("node.conf"),
            """
            kringle.http-gateway.allowed-origins = ["%s"]
            kringle.webrtc { enabled = true, ice-servers = ["turn:%s"], turn-secret-file = "%s" }
            """
                .formatted(
                    String.join("\", \"", origins),
                    relay.getAuthority(),
                    Files.writeString(directory.resolve("turn-secret"), SECRET)));
    first = node(0).startAndWait();
    second = node(1).seeds(first.endpoint()).startAndWait();
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(
                        Path.of(System.getProperty("kringle.chromium", "/usr/bin/chromium")))
                    .setArgs(
                        List.of(
                            "--disable-features=WebRtcHideLocalIpsWithMdns",
                            "--allow-loopback-in-peer-connection")));
    PlaywrightAssertions.setDefaultAssertionTimeout((double) PATIENCE.toMillis());
    Await.await().ignoreExceptions().until(() -> isListening(relay));
  }

  private static Process startTurn(URI at) throws IOException {
    return new ProcessBuilder(
            System.getProperty("kringle.turnserver", "turnserver"),
            "-n",
            "--listening-ip=" + at.getHost(),
            "--listening-port=" + at.getPort(),
            "--relay-ip=127.0.0.1",
            "--allow-loopback-peers",
            "--no-cli",
            "--no-tls",
            "--no-dtls",
            "--realm=test",
            "--use-auth-secret",
            "--static-auth-secret=" + SECRET,
            "--log-file=stdout",
            "--userdb=" + directory.resolve("turn.db"),
            "--pidfile=" + directory.resolve("turn.pid"))
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("turn.log").toFile())
        .start();
  }

  private static boolean isListening(URI at) throws IOException {
    try (Socket socket = new Socket(at.getHost(), at.getPort())) {
      return socket.isConnected();
    }
  }

  private static String http(int node) {
    return URI.create(origins.get(node)).getAuthority();
  }

  private static KringleBuilder node(int node) {
    return Kringle.builder().config(config).http(http(node));
  }

  @AfterAll
  static void stop() {
    turn.destroyForcibly().onExit().join();
    playwright.close();
    second.close();
    first.close();
  }

  @AfterEach
  void closePages() {
    browser.contexts().forEach(context -> context.close());
    assertThat(faults).isEmpty();
  }

  private Page open(int node) {
    Page page = browser.newPage();
    page.setDefaultTimeout((double) PATIENCE.toMillis());
    page.onPageError(faults::add);
    page.navigate(origins.get(node) + "/webrtc/chat.html");
    return page;
  }

  private static String join(Page page, Map<String, Object> options) {
    return (String) page.evaluate(JOIN, options);
  }

  /** The page's security policy forbids the evaluation that {@code waitForFunction} uses. */
  private static void await(Page page, String condition) {
    Await.await().pollInSameThread().until(() -> page.evaluate(condition).equals(true));
  }

  private static void report(String what, long beginNanos) {
    System.out.printf("WebRTC: %s in %d ms%n", what, (System.nanoTime() - beginNanos) / 1_000_000);
  }

  @Test
  void theSamplePageChatsAndSendsAFile() throws IOException {
    Page ann = open(0);
    Page bob = open(1);
    for (Page page : List.of(ann, bob)) {
      page.locator("#join button").click();
      assertThat(page.locator("#status")).containsText("Registered at");
    }
    ann.getByLabel("Peer id").fill("0".repeat(64));
    ann.locator("#call button").click();
    assertThat(ann.locator("#log")).containsText("has not registered, or has left");

    ann.getByLabel("Peer id").fill(bob.locator("#me").textContent());
    ann.locator("#call button").click();
    ann.getByLabel("Message").fill("Hello <b>Bob</b>");
    ann.locator("#chat button").click();
    assertThat(bob.locator("#log")).containsText("Hello <b>Bob</b>");

    byte[] content = new byte[(3 << 20) + 1];
    new Random(1).nextBytes(content);
    bob.getByLabel("File").setInputFiles(Files.write(directory.resolve("recipe.bin"), content));
    Download download = ann.waitForDownload(() -> ann.getByText("recipe.bin").click());
    assertThat(download.path()).hasBinaryContent(content);
  }

  @Test
  void aRelayOnlyChannelOpensThroughTurn() {
    Map<String, Object> relayOnly = Map.of("rtc", Map.of("iceTransportPolicy", "relay"));
    Page ann = open(0);
    join(ann, relayOnly);
    String bob = join(open(1), relayOnly);
    long begin = System.nanoTime();
    ann.evaluate(CALL, bob);
    report("a channel through TURN opened", begin);

    assertThat(ann.evaluate(ECHO)).isEqualTo("echo hello");
    assertThat(
            ann.evaluate(
                "call.connection.sctp.transport.iceTransport.getSelectedCandidatePair().local.type"))
        .isEqualTo("relay");
  }

  /** The forger controls the path: it rewrites the events that Bob's node sends to Bob. */
  @Test
  void aForgedSenderIsRefusedEvenIfTheNodeVouchesForIt() {
    Page ann = open(0);
    Page mallory = open(0);
    Page bob = open(1);
    String annId = join(ann, Map.of());
    String malloryId = join(mallory, Map.of());
    bob.evaluate(
        """
        ([real, forged]) => {
          const original = fetch;
          window.fetch = async (url, init) => {
            const response = await original(url, init);
            if (init.method !== 'GET') return response;
            const forge = new TransformStream({ transform: (text, out) => out.enqueue(text.replaceAll(real, forged)) });
            return new Response(response.body.pipeThrough(new TextDecoderStream()).pipeThrough(forge)
              .pipeThrough(new TextEncoderStream()));
          };
        }\
        """,
        List.of(malloryId, annId));
    String bobId = join(bob, Map.of());
    // Mallory signs Ann's name with her own key, and then also presents Ann's public key.
    mallory.evaluate(
        """
        ([real, forged]) => {
          const encode = TextEncoder.prototype.encode;
          TextEncoder.prototype.encode = function (text) { return encode.call(this, text.replace(real, forged)); };
          const original = fetch;
          window.fetch = (url, init) => {
            const signal = JSON.parse(init.body);
            signal.data = JSON.stringify({ ...JSON.parse(signal.data), ...window.stolen });
            const isOffer = JSON.parse(JSON.parse(signal.data).body).description;
            return isOffer ? original(url, { ...init, body: JSON.stringify(signal) }) : new Response();
          };
        }\
        """,
        List.of(malloryId, annId));
    Object annKey =
        ann.evaluate(
            "async () => btoa(String.fromCharCode(...new Uint8Array(await"
                + " crypto.subtle.exportKey('raw', keys.publicKey))))");
    for (Map<String, ?> stolen : List.of(Map.<String, Object>of(), Map.of("publicKey", annKey))) {
      mallory.evaluate("(fields) => { window.stolen = fields; }", stolen);
      mallory.evaluate("(id) => { peer.connect(id).catch(() => {}); }", bobId);
      await(bob, "errors.length > 0");
      assertThat(bob.evaluate("errors.pop()")).isEqualTo("refused a forged signal from " + annId);
    }

    ann.evaluate(CALL, bobId);
    assertThat(ann.evaluate(ECHO)).isEqualTo("echo hello");
    assertThat(bob.evaluate("callers")).isEqualTo(List.of(annId));
  }

  @Test
  @Order(Integer.MAX_VALUE) // It stops the ring.
  void callsSurviveAKilledNodeAndChannelsSurviveTheRing() {
    Page ann = open(0);
    List<String> arguments =
        new ArrayList<>(List.of("node", "--memory", "--listen", "127.0.0.1:0"));
    arguments.addAll(List.of("--config=" + config, "--http=" + http(2)));
    arguments.addAll(List.of("--seeds", first.endpoint()));
    try (JvmNode third =
        JvmNode.start(directory.resolve("third.log"), PATIENCE, Main.class.getName(), arguments)) {
      Await.await().until(WebRtcBrowserTest::isReplicatedThreeTimes);
      Page bob = open(2);
      join(ann, Map.of());
      String bobId = join(bob, Map.of("nodes", List.of(origins.get(2), origins.get(1))));
      long begin = System.nanoTime();
      ann.evaluate(CALL, bobId);
      report("a channel opened", begin);
      assertThat(bob.evaluate("peer.node")).isEqualTo(origins.get(2));

      begin = System.nanoTime();
      third.kill();
      ann.evaluate(CALL, bobId);
      report("a node was killed, and the next channel opened", begin);
      assertThat(bob.evaluate("peer.node")).isEqualTo(origins.get(1));
    }

    second.close();
    first.close();
    await(ann, "peer.node === null");
    assertThat(ann.evaluate(ECHO)).isEqualTo("echo hello");
  }

  private static boolean isReplicatedThreeTimes() {
    return List.of(first, second).stream()
        .map(node -> node.describe().await().arcs())
        .allMatch(
            arcs -> !arcs.isEmpty() && arcs.stream().allMatch(arc -> arc.members().size() == 3));
  }
}
