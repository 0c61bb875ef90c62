package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.spring.session.KringleSessionRepository;
import io.kringle.testkit.Await;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs each flow against Tomcat's own sessions, and against two instances that share their sessions
 * and take turns. The responses must be equal.
 */
@Tag("long")
final class SessionFlowsTest {
  private static final Kringle NODE = Kringle.builder().set("store.timeout", "1m").startAndWait();
  private static List<ConfigurableApplicationContext> tomcat;
  private static List<ConfigurableApplicationContext> shared;

  @AutoConfigurationPackage
  @ImportAutoConfiguration({KringleSessionAutoConfiguration.class, SessionAutoConfiguration.class})
  static class SharedSessions {}

  @BeforeAll
  static void start() {
    tomcat = List.of(application().run());
    shared =
        Stream.generate(() -> application().sources(SharedSessions.class).run()).limit(2).toList();
  }

  private static SpringApplicationBuilder application() {
    return new SpringApplicationBuilder(SessionFlowsApplication.class)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .initializers(context -> context.getBeanFactory().registerSingleton("node", NODE))
        .properties(
            "logging.level.root=error",
            "spring.application.name=flows",
            "server.address=127.0.0.1",
            "server.port=0",
            "server.servlet.session.tracking-modes=cookie");
  }

  @AfterAll
  static void stop() {
    Stream.concat(tomcat.stream(), shared.stream()).forEach(ConfigurableApplicationContext::close);
    NODE.close();
  }

  /** Returns the responses, so that a test can check that the flow did what it was meant to. */
  private static List<String> compare(Consumer<Site> flow) {
    Site expected = new Site(tomcat);
    Site actual = new Site(shared);
    flow.accept(expected);
    flow.accept(actual);
    assertThat(actual.responses).isEqualTo(expected.responses);
    return actual.responses;
  }

  @Test
  void flashedValidationErrorsAreShownOnce() {
    assertThat(
            compare(site -> {
              Site.Browser browser = site.new Browser();
              browser.post("/signup", "email=no&name=1&age=3&book=no");
              browser.get("/signup", "/signup");
              browser.post("/signup", "age=old");
              browser.get("/signup");
            }))
        .containsSubsequence(
            "200 [DecimalMin, Email, ISBN, Pattern]", "200 none", "200 [typeMismatch]");
  }

  @Test
  void anAttributeThatIsChangedInPlaceKeepsItsChanges() {
    assertThat(compare(site -> site.new Browser().get("/cart", "/cart", "/renew", "/cart")))
        .endsWith("200 changed true", "200 xxx");
  }

  @Test
  void aRejectedAttributeAfterAChangeOfTheIdLeavesTheSessionAsItWas() {
    Site site = new Site(shared);
    site.new Browser().get("/cart", "/renew/large", "/cart", "/renew/unserializable", "/cart");

    assertThat(site.responses)
        .map(response -> response.startsWith("500") ? "500" : response)
        .containsExactly("200 x", "500", "200 xx", "500", "200 xxx");
  }

  @Test
  void aChangeThatANewIdHasOvertakenFailsAndLeavesTheCookieAlone() {
    for (String path : List.of("/late/renew", "/late/cart")) {
      Site site = new Site(shared);
      Site.Browser browser = site.new Browser();
      SessionFlowsApplication.meanwhile = () -> browser.get("/renew");
      browser.get("/cart", path, "/cart");

      assertThat(site.responses)
          .map(response -> response.startsWith("500") ? "500" : response)
          .containsExactly("200 x", "200 changed true", "500", "200 xx");
    }
  }

  @Test
  void anAsynchronousRequestThatEndsWithADispatchKeepsItsChanges() {
    assertThat(compare(site -> site.new Browser().get("/cart", "/async", "/cart")))
        .endsWith("200 xxxx");
  }

  @Test
  void aRejectedAttributeAfterAChangeOfTheIdKeepsTheSessionWithoutAnErrorPage() {
    try (var instance =
        application()
            .sources(SharedSessions.class)
            .initializers(context ->
                context.addBeanFactoryPostProcessor(beans ->
                    ((BeanDefinitionRegistry) beans).removeBeanDefinition("errorPageCustomizer")))
            .run()) {
      Site site = new Site(List.of(instance));
      site.new Browser().get("/cart", "/renew/unflushed", "/cart");

      assertThat(site.responses.get(1)).startsWith("500 <!doctype html>");
      assertThat(site.responses).endsWith("200 xx");
    }
  }

  @Test
  void anAsynchronousRequestThatCompletesOnAnotherThreadKeepsItsChanges() {
    assertThat(
            compare(site -> {
              for (String change : List.of("set", "add", "renew")) {
                site.new Browser().get("/cart", "/complete?change=" + change, "/cart");
              }
              site.new Browser().get("/complete?change=set", "/cart");
            }))
        .containsSubsequence("200 xxxx", "200 xxx", "200 xx", "200 xxxx");
  }

  @Test
  void anAttributeThatIsSetAfterItsRequestIsKept() {
    assertThat(
            compare(site -> {
              Site.Browser browser = site.new Browser();
              browser.get("/keep");
              SessionFlowsApplication.kept.setAttribute("cart", new AtomicInteger(3));
              browser.get("/cart");
            }))
        .endsWith("200 xxxx");
  }

  @Test
  void aSessionDoesNotExpireDuringARequestButAfterIt() {
    Site site = new Site(shared);
    site.new Browser().get("/keep", "/timeout", "/slow", "/cart");

    assertThat(site.responses).endsWith("200 xx", "200 xxx");
    KringleSessionRepository sessions = shared.get(0).getBean(KringleSessionRepository.class);
    Await.await().until(() -> sessions.findById(SessionFlowsApplication.kept.getId()) == null);
  }

  @Test
  void concurrentLoginsPassALimitOfOneSessionAsOnTomcat() {
    assertThat(
            compare(site -> {
              Runnable login = () -> site.new Browser().logIn("/strict/login", "twin");
              var other = CompletableFuture.runAsync(login, task -> new Thread(task).start());
              login.run();
              Await.join(other);
            }))
        .containsExactly("302 /", "302 /");
  }

  @Test
  void aSessionScopedBeanKeepsItsState() {
    assertThat(compare(site -> site.new Browser().get("/visits", "/visits", "/end", "/visits")))
        .containsSubsequence("200 visit 2", "200 visit 1");
  }

  @Test
  void theAttributesOfAWizardLastUntilItIsComplete() {
    assertThat(compare(site -> site.new Browser().get("/wizard", "/wizard", "/wizard", "/wizard")))
        .endsWith("302 /step3", "302 /step1");
  }

  @Test
  void aListenerSeesTheAttributesOfAnInvalidatedSession() {
    assertThat(compare(site -> site.new Browser().get("/cart", "/end", "/cart")))
        .endsWith("200 ended 1", "200 x");
  }

  @Test
  void aLoginReturnsToTheSavedRequestAfterAWrongPassword() {
    assertThat(
            compare(site -> {
              Site.Browser browser = site.new Browser();
              browser.get("/cart", "/account");
              browser.post("/login", "username=ada&password=wrong");
              browser.logIn("/login", "ada");
              browser.get("/account", "/cart");
              browser.post("/logout", "");
              browser.get("/account");
            }))
        .containsSubsequence("302 /account", "200 ada", "200 xx", "302 /login");
  }

  @Test
  void aUserWhoHasLoggedOutCanLogInAgainDespiteALimitOfOneSession() {
    assertThat(
            compare(site -> {
              Site.Browser laptop = site.new Browser();
              Site.Browser phone = site.new Browser();
              laptop.logIn("/strict/login", "grace");
              laptop.get("/renew");
              phone.logIn("/strict/login", "grace");
              laptop.post("/strict/logout", "");
              phone.logIn("/strict/login", "grace");
              phone.get("/account");
            }))
        .containsSubsequence("302 /", "302 /refused", "302 /", "200 grace");
  }

  @Test
  void aSecondLoginEndsTheFirst() {
    assertThat(
            compare(site -> {
              Site.Browser laptop = site.new Browser();
              Site.Browser phone = site.new Browser();
              laptop.logIn("/login", "edsger");
              phone.logIn("/login", "edsger");
              phone.get("/account");
              laptop.get("/account", "/account");
            }))
        .endsWith("302 /login");
  }

  /** Sends each recorded request to the next instance. */
  private static final class Site {
    private final List<ConfigurableApplicationContext> instances;
    private final List<String> responses = new CopyOnWriteArrayList<>();

    Site(List<ConfigurableApplicationContext> instances) {
      this.instances = instances;
    }

    final class Browser {
      private final HttpClient client =
          HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

      void get(String... paths) {
        for (String path : paths) {
          note(send(request(path)));
        }
      }

      void logIn(String path, String user) {
        post(path, "password=secret&username=" + user);
      }

      void post(String path, String form) {
        String token = send(request("/csrf")).body();
        note(
            send(
                request(path)
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form + "&_csrf=" + token))));
      }

      private HttpRequest.Builder request(String path) {
        String port =
            instances
                .get(responses.size() % instances.size())
                .getEnvironment()
                .getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
      }

      private HttpResponse<String> send(HttpRequest.Builder request) {
        return Await.join(client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
      }

      private void note(HttpResponse<String> response) {
        String result =
            response
                .headers()
                .firstValue("Location")
                .map(location -> URI.create(location).getPath())
                .orElse(response.body());
        responses.add(response.statusCode() + " " + result);
      }
    }
  }
}
