package io.kringle.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An ordinary request body has a total timeout, and a streamed one an idle timeout. */
final class IncomingBodyTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private static IncomingBody body() {
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/");
    head.headers().set("Transfer-Encoding", "chunked");
    return new IncomingBody(new EmbeddedChannel(), head, () -> {});
  }

  /** Adds parts until the clock has advanced, and returns the end of the idle timeout. */
  private static long receive(IncomingBody body) {
    long begun = body.lastPart();
    while (body.lastPart() == begun) {
      body.add(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[1])));
    }
    return body.lastPart() + LIMIT.toNanos();
  }

  @Test
  void progressDoesNotExtendTheTimeoutOfAnOrdinaryBody() {
    IncomingBody body = body();
    body.read(part -> {});

    assertThat(body.isLate(receive(body), LIMIT)).isTrue();
  }

  @Test
  void aStreamedBodyTimesOutOnlyWhileTheClientIsSilent() {
    IncomingBody body = body();
    body.stream(part -> {});
    long deadline = receive(body);

    assertThat(body.isLate(deadline, LIMIT)).isFalse();
    assertThat(body.isLate(deadline + 1, LIMIT)).isTrue();
    body.hold();
    assertThat(body.isLate(deadline + 1, LIMIT)).isFalse();
  }
}
