package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.WriteResult;
import io.kringle.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;

@Isolated("it sets a system property")
@Tag("long")
final class NodeLifecycleTest {

  /** Uses the node in its constructor, and has a handler that blocks until the test releases it. */
  static class Bakery implements KringleHandlers, DisposableBean {
    final List<String> events = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> release = new CompletableFuture<>();
    final KringleService<String, String> oven;
    final KringleFuture<WriteResult> earlyWrite;

    Bakery(Kringle node) {
      oven = node.services().service("oven", String.class, String.class);
      earlyWrite = node.store().put("early", "bird");
    }

    @Override
    public void register(Kringle node) {
      events.add(earlyWrite.toCompletableFuture().isDone() ? "registered late" : "registered");
      oven.handle(dough -> {
        events.add("baking");
        release.join();
        events.add("baked");
        return dough;
      });
    }

    @Override
    public void destroy() {
      events.add("destroyed");
    }
  }

  static class Customer {
    final KringleFuture<WriteResult> earlyWrite;

    Customer(Kringle node) {
      earlyWrite = node.store().put("early", "bird");
    }
  }

  static class Reader implements KringleHandlers {
    final List<String> texts = new CopyOnWriteArrayList<>();

    @Override
    public void register(Kringle node) {}

    @Override
    public void afterJoin(Kringle node) {
      node.topics().subscribe("news", message -> texts.add(message.text())).await();
    }
  }

  static class EarlyReader implements KringleHandlers {
    final List<String> texts = new CopyOnWriteArrayList<>();

    @Override
    public void register(Kringle node) {
      node.topics()
          .topic("news", String.class)
          .join("readers", (text, message) -> texts.add(text), GroupOptions.DEFAULT)
          .await();
      node.services().service("echo", String.class, String.class).handle(text -> text);
    }
  }

  static class Impatient {
    Impatient(Kringle node) {
      node.store().get("key").await();
    }
  }

  @Test
  void theSettingClientMakesTheApplicationAClientOfItsSeeds() {
    try (Kringle member = Kringle.builder().startAndWait();
        ConfigurableApplicationContext context =
            Applications.of(Customer.class)
                .run("--kringle.client=true", "--kringle.seeds=" + member.endpoint())) {
      assertThat(context.getBean(Customer.class).earlyWrite.await().written()).isTrue();
      assertThat(context.getBean(Kringle.class).describe().await().isClient()).isTrue();
      assertThat(member.store().get("early").await().text()).contains("bird");
      assertThat(member.members().list().await().members()).hasSize(1);
    }
  }

  @Test
  void handlersAreRegisteredBeforeTheJoinAndDrainedBeforeBeansAreDestroyed() {
    ConfigurableApplicationContext context =
        Applications.of(Bakery.class).run("--kringle.stop-timeout=4m");
    Kringle node = context.getBean(Kringle.class);
    Bakery bakery = context.getBean(Bakery.class);
    assertThat(bakery.earlyWrite.await().written()).isTrue();
    KringleFuture<String> call = bakery.oven.call("k", "bun", CallOptions.timeout(Await.LIMIT));
    await().until(() -> bakery.events.contains("baking"));

    Thread closing = new Thread(context::close);
    closing.start();
    await().until(() -> closing.getState() == Thread.State.WAITING);
    bakery.release.complete(null);
    await().until(() -> !closing.isAlive());

    assertThat(call.await()).isEqualTo("bun");
    assertThat(bakery.events).containsExactly("registered", "baking", "baked", "destroyed");
    assertThat(node.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void waitingInAConstructorFailsAndReleasesTheDataDirectory(@TempDir Path data) {
    String[] arguments = {"--kringle.data=" + data, "--kringle.store.engine=memory"};
    assertThatThrownBy(() -> Applications.of(Impatient.class).run(arguments))
        .rootCause()
        .hasMessageContaining("move the call to KringleHandlers.afterJoin");

    try (ConfigurableApplicationContext context = Applications.of().run(arguments)) {
      assertThat(context.getBean(Kringle.class).health().await().isLive()).isTrue();
    }
  }

  @Test
  void waitingThroughAllOfInAConstructorFails() {
    assertThatThrownBy(() -> Applications.of(Gathering.class).run("--kringle.start-timeout=5s"))
        .rootCause()
        .hasMessageContainingAll("has been waiting", "KringleHandlers.afterJoin");
  }

  static final class Gathering {
    Gathering(Kringle node) {
      CompletableFuture.allOf(node.store().get("key").toCompletableFuture()).join();
    }
  }

  @Test
  void aSubscriptionIsAwaitedAfterTheJoin() {
    try (ConfigurableApplicationContext context = Applications.of(Reader.class).run()) {
      context.getBean(Kringle.class).topics().publish("news", "fresh").await();

      await().until(() -> context.getBean(Reader.class).texts.contains("fresh"));
    }
  }

  @Test
  void waitingInRegisterMakesTheNodeJoin() {
    try (ConfigurableApplicationContext context = Applications.of(EarlyReader.class).run()) {
      Kringle node = context.getBean(Kringle.class);
      node.topics().topic("news", String.class).publish("fresh").await();

      await().until(() -> context.getBean(EarlyReader.class).texts.contains("fresh"));
      KringleService<String, String> echo =
          node.services().service("echo", String.class, String.class);
      assertThat(echo.call("k", "hey", CallOptions.timeout(Await.LIMIT)).await()).isEqualTo("hey");
    }
  }

  @Test
  void aFailureAfterTheJoinFailsTheApplicationAndStopsTheNode() {
    CompletableFuture<Kringle> joined = new CompletableFuture<>();
    KringleHandlers failing =
        new KringleHandlers() {
          @Override
          public void register(Kringle node) {}

          @Override
          public void afterJoin(Kringle node) {
            joined.complete(node);
            throw new IllegalStateException("no flour");
          }
        };

    assertThatThrownBy(() ->
            Applications.of()
                .initializers(beans -> beans.getBeanFactory().registerSingleton("failing", failing))
                .run())
        .hasRootCauseMessage("no flour");
    assertThat(Await.join(joined).ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void aNodeThatCannotJoinFailsTheApplication() {
    assertThatThrownBy(() ->
            Applications.of().run("--kringle.seeds=127.0.0.1:1", "--kringle.start-timeout=100"))
        .hasCauseInstanceOf(KringleException.class);
  }

  @Test
  void systemPropertiesAndCustomizersApply() {
    String id = "ab".repeat(20);
    System.setProperty("kringle.id", id);
    KringleBuilderCustomizer name = builder -> builder.name("customized");
    try (ConfigurableApplicationContext context =
        Applications.of()
            .initializers(beans -> beans.getBeanFactory().registerSingleton("name", name))
            .run()) {
      Kringle node = context.getBean(Kringle.class);
      assertThat(node.id()).isEqualTo(id);
      assertThat(node.describe().await().member().name()).isEqualTo("customized");

      context.stop();
      assertThatThrownBy(context::start).rootCause().hasMessageContaining("cannot start again");
    } finally {
      System.clearProperty("kringle.id");
    }
  }

  @Test
  void theStarterCanBeDisabled() {
    try (ConfigurableApplicationContext context =
        Applications.of().run("--kringle.enabled=false")) {
      assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.startsWith("kringle"));
    }
  }
}
