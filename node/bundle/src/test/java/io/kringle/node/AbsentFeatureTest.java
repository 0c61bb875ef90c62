package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node runs, and serves HTTP, on a class path without sagas, or without several features. */
public final class AbsentFeatureTest {
  /** Runs on the restricted class path. The arguments name the absent features. */
  static final class Application {
    public static void main(String[] arguments) {
      List<String> absent = List.of(arguments);
      try (Kringle node = Kringle.builder().set("http", "127.0.0.1:0").startAndWait()) {
        Await.join(node.store().put("key", "value"));

        assertThat(node.httpEndpoint()).isPresent();
        assertThat(Await.join(node.describe()).resources().keySet())
            .noneMatch(kind -> absent.contains(kind.replace("queues", "tasks")));
        assertThat(Await.join(node.metrics())).contains("kringle_topics_");
        for (String feature : absent) {
          assertThat(Await.join(node.metrics())).doesNotContain("kringle_" + feature + "_");
          assertThatThrownBy(
                  switch (feature) {
                    case "blobs" -> node::blobs;
                    case "caches" -> node::caches;
                    case "entities" -> node::entities;
                    case "tasks" -> node::tasks;
                    default -> node::sagas;
                  })
              .isInstanceOf(IllegalStateException.class)
              .hasMessageMatching(
                  "(?i)no feature provides io.kringle.Kringle" + feature + ": add its module.*");
        }
      }
    }
  }

  private static boolean belongsTo(String feature, String entry) {
    return entry.replace(File.separatorChar, '/').matches(".*/" + feature + "/(src|target)/.*")
        || entry.contains("kringle-" + feature);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sagas", "sagas tasks blobs caches entities"})
  @Tag("long")
  void remainingFeaturesWorkWhenFeatureModuleIsMissing(String features)
      throws IOException, InterruptedException {
    String[] absent = features.split(" ");
    List<String> classPath =
        ChildApplication.CLASS_PATH.stream()
            .filter(entry -> Stream.of(absent).noneMatch(feature -> belongsTo(feature, entry)))
            .toList();
    ChildApplication.run(classPath, Application.class, absent);
  }
}
