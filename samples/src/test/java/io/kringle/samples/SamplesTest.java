package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs each sample. Most run in this JVM, which is several times faster than a process. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
@Isolated("it replaces a standard stream")
class SamplesTest {
  private final List<Process> running = new ArrayList<>();

  @AfterEach
  void endAll() {
    running.forEach(Process::destroyForcibly);
  }

  private interface Sample {
    void run(String[] arguments) throws Exception;
  }

  /** Returns what a sample prints, once it has left no thread that would keep a JVM running. */
  private static List<String> linesOf(Sample sample, String... arguments) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      sample.run(arguments);
    } finally {
      System.setOut(original);
    }
    Await.await()
        .pollInSameThread()
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .allMatch(thread -> thread.isDaemon() || before.contains(thread)));
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private Process run(Class<?> sample, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path")));
    command.add(sample.getName());
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    running.add(process);
    return process;
  }

  private static BufferedReader output(Process process) {
    return new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
  }

  @Test
  void helloRingSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(HelloRing.class);

    assertThat(output(process).lines()).containsExactlyInAnyOrder("fresh kringles", "HEY!");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void mapsAndCountersSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(MapsAndCounters::main);

    assertThat(lines)
        .containsExactly("Cart[item=kringle, quantity=3]", "true", "true", "1", "{age=36}");
  }

  @Test
  void transfersSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(Transfers::main);

    assertThat(lines)
        .containsExactly(
            "insufficient-funds", "[70, 30]", "registered", "emails/ann@example.com is taken");
  }

  @Test
  void shoppingCartSamplePrintsExpectedOutput() throws Exception {
    String cart = "Cart[items=[kringle, coffee]]";

    assertThat(linesOf(ShoppingCart::main)).containsExactly(cart, cart, cart);
  }

  @Test
  void chatRoomSamplePrintsExpectedOutput() throws Exception {
    assertThat(linesOf(ChatRoom::main))
        .containsExactly("bakers #1: hello", "bakers #2: anyone here?", "millers #1: hello");
  }

  @Test
  void prefixScansSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(PrefixScans::main);

    assertThat(lines)
        .containsExactly(
            "[user/42/2026-01, user/42/2026-03] [user/42/2026-07] of 4", "4 deleted, 4 left");
  }

  @Test
  void wordServiceSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(WordService::main, "yeast", "rye");

    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).matches("YEAST from [0-9a-f]{8}");
    assertThat(lines.get(1)).matches("RYE from [0-9a-f]{8}");
  }

  @Test
  void ticketServiceSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(TicketService::main, "bakery");

    assertThat(lines).containsExactly("1", "2", "3");
  }

  @Test
  void highScoresSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(HighScores::main);
    assertThat(lines).startsWith("high score: 900", "arcade-2 [gpu, team=b] UP");
  }

  @Test
  void bakeryServiceSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(BakeryService::main);

    assertThat(lines).containsExactly("Receipt[table=table 4, price=12]");
  }

  @Test
  void paymentServiceSampleChargesOnce() throws Exception {
    List<String> lines = linesOf(PaymentService::main);

    String receipt = "Receipt[customer=ann, price=12]";
    assertThat(lines).containsExactly("charging ann", receipt, receipt);
  }

  @Test
  void thumbnailServiceSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(ThumbnailService::main);

    assertThat(lines).containsExactly("Image[name=lake, width=400]");
  }

  @Test
  void mailQueueSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(MailQueue::main);

    assertThat(lines).containsExactly("to ann");
  }

  @Test
  void orderServiceSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(OrderService::main);

    assertThat(lines)
        .containsExactly("shipped order 1", "out-of-stock: Shortage[item=kringle, available=1]");
  }

  @Test
  void orderTrackerSamplePrintsExpectedOutput() throws Exception {
    assertThat(linesOf(OrderTracker::main))
        .containsExactly(
            "2 is PLACED",
            "1 is PAID",
            "overdue: 1",
            "events of 1: [PLACED, PAID]",
            "mailed Receipt[id=1]");
  }

  @Test
  void tripBookingSamplePrintsExpectedOutput() throws Exception {
    List<String> lines = linesOf(TripBooking::main);

    assertThat(lines)
        .containsExactly(
            "Your ticket: ann@Oslo",
            "COMPLETED",
            "COMPENSATED: step 'hotel' failed: Rome is sold out",
            "flights: [ann@Oslo]");
  }

  @Test
  void newsActorSampleReceivesMessage() throws IOException, InterruptedException {
    Process process = run(NewsActor.class);

    assertThat(output(process).lines()).contains("actor received: fresh kringles");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void topicChatSampleDeliversLinesBetweenProcesses() throws IOException, InterruptedException {
    Process ann = run(TopicChat.class, "ann");
    BufferedReader heardByAnn = output(ann);
    String invitation = heardByAnn.readLine();
    Process bob =
        run(TopicChat.class, "bob", invitation.substring(invitation.lastIndexOf(' ') + 1));
    BufferedReader heardByBob = output(bob);
    assertThat(heardByBob.readLine()).startsWith("others join with");

    try (Writer typed = new OutputStreamWriter(bob.getOutputStream(), StandardCharsets.UTF_8)) {
      typed.write("hi\n");
    }

    assertThat(heardByAnn.readLine()).isEqualTo("bob: hi");
    assertThat(bob.waitFor()).isZero();
    ann.getOutputStream().close();
    assertThat(ann.waitFor()).isZero();
  }
}
