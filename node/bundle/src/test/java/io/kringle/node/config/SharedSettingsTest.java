package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigObject;
import io.kringle.Kringle;
import io.kringle.RingHealth;
import io.kringle.common.settings.SettingsReader;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Members that disagree about a setting are named, and are not stuck. */
final class SharedSettingsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Pattern MUST_AGREE = Pattern.compile("same values?\\b");

  /** Adds the settings whose comment, or that of an enclosing object, asks for the same value. */
  private static void collect(
      ConfigObject group, String path, boolean isAsked, List<String> found) {
    group.forEach((key, value) -> {
      String comment = String.join("", value.origin().comments());
      boolean mustAgree = isAsked || MUST_AGREE.matcher(comment).find();
      if (value instanceof ConfigObject inner) {
        collect(inner, path + key + ".", mustAgree, found);
      } else if (mustAgree) {
        found.add(path + key);
      }
    });
  }

  private static RingHealth health(SimulatedRing<Kringle> ring) {
    return ring.get(ring.node(0).members().list(), LIMIT).health();
  }

  @Test
  void everySettingWhoseDescriptionAsksForTheSameValueIsComparedAndListed() throws IOException {
    List<String> asked = new ArrayList<>();
    collect(SettingsReader.REFERENCE.root(), "", false, asked);

    assertThat(asked)
        .contains("ring.heartbeat", "tasks.retention")
        .isSubsetOf(SharedSettings.NAMES);
    assertThat(new SharedSettings(List.of()).values()).containsOnlyKeys(SharedSettings.NAMES);
    assertThat(
            Files.readString(Checkout.root().resolve("docs/reference/configuration.md"))
                .replace('\n', ' '))
        .contains("`" + String.join("`, `", SharedSettings.NAMES) + "`.");
  }

  @Test
  void statusComparesValuesNotSpellingsAndIgnoresClients() {
    try (var ring = SimulatedRing.builder().nodes(2).start()) {
      ring.add(Map.of("name", "odd", "tasks.retention", "1h", "blobs.repair-delay", "60000ms"));
      int client = ring.add(Map.of("client", true, "sagas.retention", "1h"));
      ring.run(LIMIT);

      assertThat(ring.get(ring.node(client).members().list(), LIMIT).health().actions())
          .singleElement()
          .asString()
          .contains("kringle.tasks.retention", "3600s on odd;", "604800s on ", "[settings-differ]");
    }
  }

  @Test
  void nodeThatWantsMoreReplicasThanTheOthersGetsReadyAndCanLeave() {
    try (var ring = SimulatedRing.builder().nodes(3).start()) {
      int odd = ring.add(Map.of("name", "odd", "replicas", 4));
      ring.run(LIMIT);

      assertThat(ring.get(ring.node(odd).health(), LIMIT).problems()).isEmpty();
      assertThat(health(ring).isOk()).isTrue();
      assertThat(health(ring).actions())
          .singleElement()
          .asString()
          .contains("kringle.replicas", "4 on odd");

      ring.get(ring.node(odd).leave(false, LIMIT), LIMIT.multipliedBy(2));
      ring.run(LIMIT);
      assertThat(health(ring).isOk()).isTrue();
      assertThat(health(ring).actions()).isEmpty();
    }
  }
}
