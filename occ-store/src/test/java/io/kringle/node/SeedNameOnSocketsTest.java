package io.kringle.node;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.ChildApplication;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Real nodes behind one name, in a JVM of their own whose name service is a hosts file. */
@Tag("long")
@Isolated("it sets a system property")
class SeedNameOnSocketsTest {

  @Test
  void nodesFormOneRingFromLatePartialAndStaleNames(@TempDir Path directory)
      throws IOException, InterruptedException {
    String hosts = directory.resolve("hosts").toString();

    assertThat(ChildApplication.run(ChildApplication.CLASS_PATH, Pods.class, hosts))
        .contains("one ring");
  }

  /** Starts three members on one port of three loopback addresses, and then a client. */
  static final class Pods {
    private Pods() {}

    public static void main(String[] arguments) throws IOException {
      // The nodes' threads would keep the JVM alive after a failure.
      Thread.currentThread()
          .setUncaughtExceptionHandler((thread, failure) -> {
            System.out.println(failure);
            Runtime.getRuntime().halt(1);
          });
      System.setProperty("jdk.net.hosts.file", arguments[0]);
      Path hosts = Path.of(arguments[0]);
      // The first name leads to another pod, the last has no address, and the seed name has one.
      Files.writeString(hosts, "127.0.0.3 pod-2 pod-3 ring\n");
      int port = Endpoint.parse(FreeAddresses.one()).port();
      List<CompletableFuture<Kringle>> starting =
          IntStream.of(2, 3, 4).mapToObj(pod -> member(pod, port)).toList();
      assertThatThrownBy(client("late:" + port).set("start-timeout", "3s")::startAndWait)
          .hasMessageContaining("the name late has no address");
      assertThat(starting).noneMatch(CompletableFuture::isDone);

      Files.writeString(
          hosts, "127.0.0.2 pod-2 ring\n127.0.0.3 pod-3 ring\n127.0.0.4 pod-4 ring\n::1 ring\n");

      List<Kringle> members = starting.stream().map(each -> join(each)).toList();
      join(client("ring:" + port).startAndWait().store().put("key", "value"));
      for (Kringle member : members) {
        assertThat(join(member.store().get("key")).text()).contains("value");
      }
      System.out.println("one ring");
      Runtime.getRuntime().halt(0);
    }

    private static CompletableFuture<Kringle> member(int pod, int port) {
      return Kringle.builder()
          .listen("127.0.0." + pod + ":" + port)
          .advertise("pod-" + pod + ":" + port)
          .seeds("ring:" + port)
          .expect(3)
          .set("security.mode", "open")
          .set("start-timeout", "10m")
          .start()
          .toCompletableFuture();
    }

    private static KringleBuilder client(String seed) {
      return Kringle.builder().client().seeds(seed).set("security.mode", "open");
    }
  }
}
