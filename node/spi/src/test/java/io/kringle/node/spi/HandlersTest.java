package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class HandlersTest {
  private final RuntimeException bug = new IllegalStateException("bug");
  private final List<Object> reported = new ArrayList<>();

  @Test
  void theExceptionOfAListenerIsReportedAndNotThrown() {
    InvocationHandler direct =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "inOrder" -> (Executor) Runnable::run;
              case "failed" -> reported.addAll(List.of(arguments));
              default -> InvocationHandler.invokeDefault(proxy, method, arguments);
            };
    Handlers handlers =
        (Handlers)
            Proxy.newProxyInstance(
                Handlers.class.getClassLoader(), new Class<?>[] {Handlers.class}, direct);

    handlers
        .forListener("watch")
        .execute(() -> {
          throw bug;
        });

    assertThat(reported).containsExactly("watch", bug);
  }

  @Test
  void aFailedCallIsReportedAndRethrown() {
    Handlers.call(() -> {}, reported::add);
    assertThatThrownBy(() ->
            Handlers.call(
                () -> {
                  throw bug;
                },
                reported::add))
        .isSameAs(bug);

    assertThat(reported).containsExactly(bug);
  }

  @Test
  void aHandlerThatThrowsOrReturnsNullYieldsAFailedStage() {
    assertThatThrownBy(
            Handlers.stageOf(
                        () -> {
                          throw bug;
                        })
                    .toCompletableFuture()
                ::join)
        .hasCause(bug);
    assertThatThrownBy(Handlers.stageOf(() -> null).toCompletableFuture()::join)
        .hasRootCauseMessage("it returned null");
  }
}
