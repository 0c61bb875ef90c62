package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs each sample as a separate process. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class SamplesTest {
  private final List<Process> running = new ArrayList<>();

  @AfterEach
  void endAll() {
    running.forEach(Process::destroyForcibly);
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
  void mapsAndCountersSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(MapsAndCounters.class);

    assertThat(output(process).lines())
        .containsExactly("Cart[item=kringle, quantity=3]", "true", "true", "1");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void prefixScansSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(PrefixScans.class);

    assertThat(output(process).lines())
        .containsExactly(
            "[user/42/2026-01, user/42/2026-03] [user/42/2026-07] of 4", "4 deleted, 4 left");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void wordServiceSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(WordService.class, "yeast", "rye");

    List<String> lines = output(process).lines().toList();
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).matches("YEAST from [0-9a-f]{8}");
    assertThat(lines.get(1)).matches("RYE from [0-9a-f]{8}");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void ticketServiceSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(TicketService.class, "bakery");

    assertThat(output(process).lines()).containsExactly("1", "2", "3");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void highScoresSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(HighScores.class);
    assertThat(output(process).lines().toList())
        .startsWith("high score: 900", "arcade-2 [gpu, team=b] UP");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void bakeryServiceSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(BakeryService.class);

    assertThat(output(process).lines()).containsExactly("Receipt[table=table 4, price=12]");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void paymentServiceSampleChargesOnce() throws IOException, InterruptedException {
    Process process = run(PaymentService.class);

    String receipt = "Receipt[customer=ann, price=12]";
    assertThat(output(process).lines()).containsExactly("charging ann", receipt, receipt);
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void thumbnailServiceSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(ThumbnailService.class);

    assertThat(output(process).lines()).containsExactly("Image[name=lake, width=400]");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void mailQueueSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(MailQueue.class);

    assertThat(output(process).lines()).containsExactly("to ann");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void orderServiceSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(OrderService.class);

    assertThat(output(process).lines())
        .containsExactly("shipped order 1", "out-of-stock: Shortage[item=kringle, available=1]");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void tripBookingSamplePrintsExpectedOutput() throws IOException, InterruptedException {
    Process process = run(TripBooking.class);

    assertThat(output(process).lines())
        .containsExactly(
            "Your ticket: ann@Oslo",
            "COMPLETED",
            "COMPENSATED: step 'hotel' failed: Rome is sold out",
            "flights: [ann@Oslo]");
    assertThat(process.waitFor()).isZero();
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
