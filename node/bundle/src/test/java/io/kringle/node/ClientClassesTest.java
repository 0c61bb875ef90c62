package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.Features;
import io.kringle.testkit.ChildApplication;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists the classes that a client has loaded after a put, a get and its stop. */
@Tag("long")
final class ClientClassesTest {
  private static final Pattern CLASS = Pattern.compile("(?m)^(io\\.kringle\\.[\\w.]+)");
  private static final String REPLICATION = "io.kringle.replication.";

  @TempDir static Path directory;
  private static List<String> loaded;

  /** The application. It can use no test library. */
  static final class PutAndGet {
    private PutAndGet() {}

    public static void main(String[] arguments) {
      try (Kringle client =
          Kringle.builder()
              .client()
              .seeds(arguments[0])
              .set("store.timeout", "1m")
              .startAndWait()) {
        client.store().put("key", "value").await();
        System.out.println(client.store().get("key").await().text().orElseThrow());
      }
    }
  }

  @BeforeAll
  static void runApplication() throws IOException, InterruptedException, URISyntaxException {
    Path log = directory.resolve("classes");
    try (Kringle member = Kringle.builder().startAndWait()) {
      List<String> output =
          ChildApplication.run(
              List.of("-Xlog:class+load:file=" + log + ":none"),
              ChildApplication.CLASS_PATH,
              PutAndGet.class,
              member.endpoint());
      assertThat(output).contains("value");
    }
    loaded =
        CLASS.matcher(Files.readString(log)).results().map(it -> it.group(1)).distinct().toList();
    assertThat(loaded).contains(REPLICATION + "requests.OperationClient");
  }

  @Test
  void ofOtherFeaturesItLoadsOnlyWhatDeclaresThem() {
    List<Feature> others = Features.all().stream().filter(Features::isOnDemand).toList();
    assertThat(Features.all())
        .filteredOn(feature -> !others.contains(feature))
        .extracting(feature -> feature.getClass().getSimpleName())
        .containsExactly("MembersFeature", "HostsFeature", "GatewaysFeature", "StoreFeature");
    for (Feature feature : others) {
      assertThat(loaded)
          .filteredOn(name -> name.startsWith(Features.packagePrefix(feature)))
          .filteredOn(ClientClassesTest::isClass)
          .allMatch(name -> name.matches(".*(Feature|Config)"));
    }
  }

  @Test
  void itLoadsNothingThatReplicatesOrServes() {
    assertThat(loaded)
        .filteredOn(name -> name.startsWith(REPLICATION) && isClass(name))
        .map(name -> name.substring(REPLICATION.length()))
        .noneMatch(name -> name.matches("(arcs|raft|backup|ledgers|watches)\\..*"))
        .noneMatch(name -> name.matches(".*(Leader|Server|\\.Replication|ReplicationContext)"))
        .noneMatch(name -> name.matches("messages\\.(Log|Election|Snapshot)Message"));
  }

  /** The JVM loads some interfaces to verify the code that names them. */
  private static boolean isClass(String name) {
    try {
      return !Class.forName(name).isInterface();
    } catch (ClassNotFoundException missing) {
      throw new AssertionError(missing);
    }
  }
}
