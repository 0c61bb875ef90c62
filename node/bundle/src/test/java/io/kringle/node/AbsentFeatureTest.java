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
import org.junit.jupiter.api.Test;

/** A node runs, and serves HTTP, on a class path without the tasks module. */
public final class AbsentFeatureTest {
  /** Runs inside the restricted class loader. */
  public static final class Application implements Runnable {
    @Override
    public void run() {
      try (Kringle node = Kringle.builder().set("http", "127.0.0.1:0").startAndWait()) {
        Await.join(node.store().put("key", "value"));

        assertThat(node.httpEndpoint()).isPresent();
        assertThat(Await.join(node.describe()).resources()).doesNotContainKey("queues");
        assertThat(Await.join(node.metrics()))
            .contains("kringle_topics_")
            .doesNotContain("kringle_tasks_");
        assertThatThrownBy(node::tasks)
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("no feature provides io.kringle.KringleTasks: add its module");
      }
    }
  }

  private static final class WithoutTasks extends URLClassLoader {
    WithoutTasks() throws IOException {
      super(new URL[0], ClassLoader.getPlatformClassLoader());
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        if (!entry.contains("services" + File.separator + "tasks")
            && !entry.contains("kringle-tasks")) {
          addURL(Path.of(entry).toUri().toURL());
        }
      }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith("io.kringle.tasks.")) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }

  @Test
  void theOtherFeaturesWork() throws IOException, ReflectiveOperationException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Not closed: the node's threads may still load classes while they end.
    ClassLoader loader = new WithoutTasks();
    thread.setContextClassLoader(loader);
    try {
      loader
          .loadClass(Application.class.getName())
          .asSubclass(Runnable.class)
          .getConstructor()
          .newInstance()
          .run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
