package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemberOnlyTest {
  private static List<Result<String>> drain(MemberOnly guard) {
    List<Result<String>> results = new ArrayList<>();
    guard
        .<String>operation(
            Failure.Kind.REFUSED, "drain", (stack, done) -> done.accept(Result.ok("drained")))
        .accept(null, results::add);
    return results;
  }

  @Test
  void aMemberRunsTheOperation() {
    MemberOnly member = new MemberOnly(false);

    assertThatCode(() -> member.require("members only")).doesNotThrowAnyException();
    assertThat(drain(member)).containsExactly(Result.ok("drained"));
  }

  @Test
  void aClientIsRefused() {
    MemberOnly client = new MemberOnly(true);

    assertThatThrownBy(() -> client.require("members only"))
        .isInstanceOf(KringleException.class)
        .hasMessage("members only");
    assertThat(drain(client))
        .containsExactly(
            Result.failed(Failure.Kind.REFUSED, "this node is a client; drain through a member"));
  }

  @Test
  void aMemberThatStartsAsAClientIsRefused() {
    MemberOnly guard = new MemberOnly(false);
    Peer client = new Peer(Id.ZERO, Endpoint.ofClient(Id.ZERO), 1);

    guard.attach(returning(ProtocolStack.class, returning(RingView.class, client)));

    assertThat(guard.isAllowed()).isFalse();
  }

  private static <T> T returning(Class<T> type, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result));
  }
}
