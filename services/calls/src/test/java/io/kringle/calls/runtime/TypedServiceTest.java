package io.kringle.calls.runtime;

import static io.kringle.testkit.Await.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallContext;
import io.kringle.CallOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Services whose requests and answers are objects. */
@Tag("integration")
final class TypedServiceTest {
  private static final CallOptions HOW = CallOptions.timeout(Duration.ofSeconds(20));
  private final List<Registration> handled = new ArrayList<>();
  private static Kringle caller;
  private static Kringle owner;

  private record Image(String name, int width) {}

  /** A later version of the same. */
  private record LargeImage(String name, int width, int height, List<String> tags) {}

  private record Thumb(String of) {}

  @BeforeAll
  static void start() {
    caller = Kringle.builder().startAndWait();
    owner = Kringle.builder().seeds(caller.endpoint()).startAndWait();
  }

  @AfterAll
  static void stop() {
    owner.close();
    caller.close();
  }

  private static <Q, A> KringleService<Q, A> at(Kringle node, Class<Q> request, Class<A> answer) {
    return node.services().service("resize", request, answer);
  }

  /** Either node may own a key. */
  private void atBoth(Function<Kringle, Registration> handling) {
    handled.add(handling.apply(caller));
    handled.add(handling.apply(owner));
  }

  @AfterEach
  void removeAll() {
    handled.forEach(Registration::close);
  }

  private static KringleException.Kind kindOf(CompletionStage<?> failed) {
    return failed
        .handle((answer, failure) ->
            failure instanceof KringleException known
                ? known.kind()
                : ((KringleException) failure.getCause()).kind())
        .toCompletableFuture()
        .join();
  }

  @Test
  void typedRequestsAndResponsesRoundTrip() {
    atBoth(node ->
        at(node, Image.class, Thumb.class)
            .handle(image -> new Thumb(image.name() + " " + image.width() / 10)));
    for (int i = 0; i < 20; i++) {
      assertThat(
              join(
                  at(caller, Image.class, Thumb.class)
                      .call("photo " + i, new Image("p" + i, 800), HOW)))
          .isEqualTo(new Thumb("p" + i + " 80"));
    }
  }

  @Test
  void callerAndHandlerMayUseDifferentVersionsOfType() {
    atBoth(node ->
        at(node, Image.class, LargeImage.class)
            .handle(image -> new LargeImage(image.name(), image.width(), 7, List.of("small"))));
    KringleService<LargeImage, Image> service = at(caller, LargeImage.class, Image.class);
    assertThat(join(service.call("k", new LargeImage("p", 3, 4, List.of("x")), HOW)))
        .isEqualTo(new Image("p", 3));
  }

  @Test
  void responseHasOnlyWhatItsClassDeclares() {
    atBoth(node -> at(node, Image.class, Image.class).handle(image -> image));
    KringleService<LargeImage, LargeImage> newer = at(caller, LargeImage.class, LargeImage.class);

    assertThat(join(newer.call("k", new LargeImage("p", 3, 4, List.of("x")), HOW)))
        .isEqualTo(new LargeImage("p", 3, 0, null));
  }

  private record Unreadable(Runnable action) {}

  @Test
  void refusesAResponseClassBeforeItsHandlerCanRun() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> at(owner, Image.class, Unreadable.class).handle(i -> new Unreadable(null)))
        .withMessageContaining("Unreadable.action");
  }

  @Test
  void byteArraysArePassedUnencoded() {
    atBoth(node -> at(node, byte[].class, byte[].class).handle(bytes -> bytes));
    byte[] bytes = {0, -1, '"'};
    assertThat(join(at(caller, byte[].class, byte[].class).call("k", bytes, HOW))).isEqualTo(bytes);
    assertThat(
            join(
                caller
                    .services()
                    .service("resize")
                    .call("k", bytes, CallOptions.timeout(HOW.timeout()))))
        .isEqualTo(bytes);
  }

  @Test
  void handlerContextHasKeyCallerAndTimeLeft() {
    BlockingQueue<CallContext> calls = new LinkedBlockingQueue<>();
    atBoth(node ->
        at(node, String.class, String.class)
            .handleAsync((text, call) -> {
              calls.add(call);
              return CompletableFuture.completedFuture(text);
            }));
    KringleService<String, String> service = at(caller, String.class, String.class);
    assertThat(join(service.call("photo 17", "a", HOW))).isEqualTo("a");
    join(service.call("photo 17", "b", HOW));
    CallContext first = calls.remove();
    assertThat(first.key()).isEqualTo("photo 17");
    assertThat(first.caller()).isEqualTo(caller.id());
    assertThat(first.id()).hasSize(40).isNotEqualTo(calls.remove().id());
    assertThat(first.timeLeft()).isPositive().isLessThanOrEqualTo(HOW.timeout());

    join(caller.services().askId(owner.id(), "resize", "\"c\"".getBytes(UTF_8), HOW.timeout()));
    CallContext byId = calls.remove();
    assertThat(byId)
        .isEqualTo(
            new CallContext(
                owner.id(), "", caller.id(), byId.timeLeft(), Headers.NONE, byId.cancelled()));
    assertThat(byId.timeLeft()).isPositive().isLessThanOrEqualTo(HOW.timeout());
  }

  @Test
  void undecodableRequestOrResponseFailsAsInvalid() {
    atBoth(node -> at(node, Image.class, String.class).handle(image -> "no thumb"));
    CompletionStage<String> wrongRequest =
        at(caller, String.class, String.class).call("k", "no image", HOW);
    assertThat(kindOf(wrongRequest)).isEqualTo(KringleException.Kind.INVALID);
    assertThatThrownBy(() -> join(wrongRequest)).hasMessageContaining("of JSON as Image");

    CompletionStage<Thumb> wrongAnswer =
        at(caller, Image.class, Thumb.class).call("k", new Image("p", 1), HOW);
    assertThat(kindOf(wrongAnswer)).isEqualTo(KringleException.Kind.INVALID);
    assertThatThrownBy(() -> join(wrongAnswer)).hasMessageContaining("of JSON as Thumb");
  }

  @Test
  void callFailsWhenHandlerReturnsNull() {
    atBoth(node -> at(node, Image.class, Thumb.class).handle(image -> null));
    CompletionStage<Thumb> answer =
        at(caller, Image.class, Thumb.class).call("k", new Image("p", 1), HOW);
    assertThat(kindOf(answer)).isEqualTo(KringleException.Kind.REFUSED);
    assertThatThrownBy(() -> join(answer))
        .hasMessageEndingWith("NullPointerException: it returned null");
  }

  @Test
  void callToMissingServiceFailsAndNamesService() {
    CompletionStage<Thumb> answer =
        at(caller, Image.class, Thumb.class).call("k", new Image("p", 1), HOW);
    assertThat(kindOf(answer)).isEqualTo(KringleException.Kind.NO_SERVICE);
    assertThatThrownBy(() -> join(answer))
        .hasMessageContaining("no process hosts the service 'resize'");
  }
}
