package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.PeerMessage;
import io.kringle.node.config.Release;
import io.kringle.node.config.SettingDescription;
import io.kringle.testkit.ChildApplication;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application that has only {@code kringle-client} against a real member. */
@Tag("long")
final class SmallClientTest {
  @TempDir static Path directory;
  private static List<String> output;

  @BeforeAll
  static void runApplication() throws IOException, InterruptedException, URISyntaxException {
    try (Kringle member = Kringle.builder().startAndWait()) {
      member.services().service("shout", String.class, String.class).handle(text -> text + "!");
      member.peers().onRequest(PeerMessage::payload);
      List<String> arguments =
          new ArrayList<>(List.of(member.endpoint(), member.id(), directory.toString()));
      SettingDescription.all().forEach(setting -> arguments.add(setting.name()));
      output =
          ChildApplication.run(
              ChildApplication.runtimeClassPath("node/client", SmallClientApplication.class),
              SmallClientApplication.class,
              arguments.toArray(String[]::new));
    }
  }

  @Test
  void everyFeatureWorks() {
    assertThat(output)
        .contains(
            "watch: true",
            "cache: hello",
            "map: Order[product=kringle]",
            "topic: extra",
            "group: extra",
            "broadcast: 1",
            "call: hey!",
            "peer: ping",
            "task: welcome",
            "saga: COMPLETED",
            "loaded: 5",
            "lease: true",
            "pool: 80",
            "singleton: true",
            "blob: content",
            "members: 1",
            "health: true",
            "metrics: true");
  }

  @Test
  void aMemberIsToldToAddTheNodeOrToBecomeAClient() {
    assertThat(line("member")).contains(coordinates("node"), "kringle.client=true");
    assertThat(line("data")).contains(coordinates("node"), "kringle.data");
    assertThat(directory.resolve("member")).doesNotExist();
  }

  @Test
  void anHttpAddressNamesTheArtifactOfTheGateway() {
    assertThat(line("http")).contains(coordinates("http"));
  }

  @Test
  void everySettingThatTheClientLacksNamesItsArtifact() {
    assertThat(line("setting store.rocksdb.cache")).contains(coordinates("node"));
    assertThat(line("setting webrtc.enabled")).contains(coordinates("webrtc"));
    assertThat(line("setting grpc.listen")).contains(coordinates("grpc"));
    assertThat(output)
        .filteredOn(line -> line.startsWith("setting "))
        .allMatch(line -> line.contains("add the dependency io.kringle:"));
  }

  private static String line(String name) {
    return output.stream().filter(line -> line.startsWith(name + ": ")).findAny().orElse("");
  }

  private static String coordinates(String module) {
    return "io.kringle:kringle-" + module + ":" + Release.VERSION;
  }
}
