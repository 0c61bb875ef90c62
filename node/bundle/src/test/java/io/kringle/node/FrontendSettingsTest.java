package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.ring.SettingRules;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A front end that is added to the class path has settings of its own. */
public final class FrontendSettingsTest {
  /** The settings below {@code kringle.echo}. */
  public record EchoSettings(int maxClients, boolean verbose) {
    public EchoSettings {
      SettingRules.requirePositive("max-clients", maxClients);
    }
  }

  /** Records the settings with which it is started. */
  public static final class EchoFrontend implements Frontend {
    static final List<EchoSettings> STARTED = new CopyOnWriteArrayList<>();

    @Override
    public String name() {
      return "echo";
    }

    @Override
    public Optional<Class<? extends Record>> settings() {
      return Optional.of(EchoSettings.class);
    }

    @Override
    public CompletionStage<Optional<Server>> start(FrontendContext context) {
      STARTED.add(context.settings(EchoSettings.class));
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }

  /** Runs inside the extended class loader. */
  public static final class Application implements Runnable {
    @Override
    public void run() {
      assertThatThrownBy(() -> Kringle.builder().set("echo.max-clients", "0").startAndWait())
          .hasMessageContaining("kringle.echo.max-clients");
      assertThat(EchoFrontend.STARTED).isEmpty();

      Kringle.builder().set("echo.max-clients", "7").startAndWait().close();
      assertThat(EchoFrontend.STARTED).containsExactly(new EchoSettings(7, true));
    }
  }

  @Test
  void settingsHaveDefaultsAndAreOverriddenAndValidated(@TempDir Path module)
      throws IOException, ReflectiveOperationException {
    Files.writeString(
        module.resolve("reference.conf"), "kringle.echo { max-clients = 1, verbose = true }");
    Path services = Files.createDirectories(module.resolve("META-INF/services"));
    Files.writeString(services.resolve(Frontend.class.getName()), EchoFrontend.class.getName());
    List<URL> classPath = new ArrayList<>(List.of(module.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    // Not closed: the node's threads may still load classes while they end.
    ClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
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
