package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.common.SettingRules;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.testkit.ChildApplication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A front end that is added to the class path has settings of its own. */
@Tag("integration")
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

  /** Runs on the extended class path. */
  static final class Application {
    public static void main(String[] arguments) {
      assertThatThrownBy(() -> Kringle.builder().set("echo.max-clients", "0").startAndWait())
          .hasMessageContaining("kringle.echo.max-clients");
      assertThat(EchoFrontend.STARTED).isEmpty();

      Kringle.builder().set("echo.max-clients", "7").startAndWait().close();
      assertThat(EchoFrontend.STARTED).containsExactly(new EchoSettings(7, true));
    }
  }

  @Test
  void settingsHaveDefaultsAndAreOverriddenAndValidated(@TempDir Path module)
      throws IOException, InterruptedException {
    Files.writeString(
        module.resolve("reference.conf"), "kringle.echo { max-clients = 1, verbose = true }");
    Path services = Files.createDirectories(module.resolve("META-INF/services"));
    Files.writeString(services.resolve(Frontend.class.getName()), EchoFrontend.class.getName());
    List<String> classPath = new ArrayList<>(ChildApplication.CLASS_PATH);
    classPath.add(module.toString());
    ChildApplication.run(classPath, Application.class);
  }
}
