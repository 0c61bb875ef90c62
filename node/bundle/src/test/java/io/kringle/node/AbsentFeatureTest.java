package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node runs, and serves HTTP, on a class path without sagas, or without sagas and tasks. */
public final class AbsentFeatureTest {
  /** Runs inside the restricted class loader. */
  public record Application(List<String> absent) implements Runnable {
    @Override
    public void run() {
      try (Kringle node = Kringle.builder().set("http", "127.0.0.1:0").startAndWait()) {
        Await.join(node.store().put("key", "value"));

        assertThat(node.httpEndpoint()).isPresent();
        assertThat(Await.join(node.describe()).resources().keySet())
            .noneMatch(kind -> absent.contains(kind.replace("queues", "tasks")));
        assertThat(Await.join(node.metrics())).contains("kringle_topics_");
        for (String feature : absent) {
          assertThat(Await.join(node.metrics())).doesNotContain("kringle_" + feature + "_");
          assertThatThrownBy(
                  feature.equals("blobs")
                      ? node::blobs
                      : feature.equals("tasks") ? node::tasks : node::sagas)
              .isInstanceOf(IllegalStateException.class)
              .hasMessageMatching(
                  "(?i)no feature provides io.kringle.Kringle" + feature + ": add its module.*");
        }
      }
    }
  }

  private static final class WithoutFeatures extends URLClassLoader {
    private final List<String> absent;

    WithoutFeatures(List<String> absent) throws IOException {
      super(new URL[0], ClassLoader.getPlatformClassLoader());
      this.absent = absent;
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        if (absent.stream()
            .noneMatch(
                feature ->
                    entry
                            .replace(File.separatorChar, '/')
                            .matches(".*/" + feature + "/(src|target)/.*")
                        || entry.contains("kringle-" + feature))) {
          addURL(Path.of(entry).toUri().toURL());
        }
      }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (absent.stream().anyMatch(feature -> name.startsWith("io.kringle." + feature + "."))) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sagas", "sagas tasks blobs"})
  void theOtherFeaturesWork(String features) throws IOException, ReflectiveOperationException {
    List<String> absent = List.of(features.split(" "));
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Not closed: the node's threads may still load classes while they end.
    ClassLoader loader = new WithoutFeatures(absent);
    thread.setContextClassLoader(loader);
    try {
      loader
          .loadClass(Application.class.getName())
          .asSubclass(Runnable.class)
          .getConstructor(List.class)
          .newInstance(absent)
          .run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
