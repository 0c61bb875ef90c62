package io.kringle.http.server;

import static io.kringle.http.server.TestServer.NEVER;
import static io.kringle.http.server.TestServer.statuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.kringle.spi.InternalThread;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** RFC 9112, sections 6 to 9, over sockets. */
class FramingTest {
  private static final String PUT = "PUT /a HTTP/1.1|";
  private static final String CHUNKED = PUT + "Transfer-Encoding: chunked||";
  private static final String LAST = "GET /last HTTP/1.1|Connection: close||";

  private final TestServer server = new TestServer(100, NEVER, NEVER);

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void routesRunOnAThreadWhoseCallbacksStayOnTheEventLoop() throws IOException {
    assertThat(TestServer.statuses(server.connect(LAST))).containsExactly(200);
    assertThat(server.threads).singleElement().isInstanceOf(InternalThread.class);
  }

  static Stream<Arguments> invalid() {
    Stream<String> badRequests =
        Stream.of(
            PUT + "Transfer-Encoding: xchunked||",
            PUT + "Transfer-Encoding: identity||",
            PUT + "Transfer-Encoding:||",
            PUT + "Transfer-Encoding: chunked, gzip||0||",
            PUT + "Transfer-Encoding: chunked\013||0||",
            PUT + "Transfer-Encoding : chunked||0||",
            PUT + "Transfer-Encoding:| chunked||0||",
            PUT + " Transfer-Encoding: chunked||0||",
            PUT + "X: y\rTransfer-Encoding: chunked||0||",
            PUT + "Transfer-Encoding: chunked|Transfer-Encoding: chunked||0||",
            PUT + "Transfer-Encoding: chunked|Content-Length: 5||0||",
            PUT + "Content-Length: 5|Transfer-Encoding: chunked||0||",
            "PUT /a HTTP/1.0|Connection: keep-alive|Transfer-Encoding: chunked||0||",
            "PUT /a HTTP/1.0|Connection: keep-alive|Content-Length: 0|Content-Length: 1||",
            PUT + "Content-Length: 0|Content-Length: 1||",
            PUT + "Content-Length: 0, 1||",
            PUT + "Content-Length: abc||",
            PUT + "Content-Length: -1||",
            PUT + "Content-Length: +1||x",
            PUT + "Content-Length:||",
            PUT + "Content-Length: 18446744073709551617||x",
            PUT + "No colon||",
            "PUT /a\013HTTP/1.1||",
            "nonsense||",
            CHUNKED + "zz|",
            CHUNKED + "-1|",
            CHUNKED + "0x1|x|0||",
            CHUNKED + "1 1|x|0||",
            CHUNKED + "1|x|0 1||",
            CHUNKED + "100000001|x|0||",
            CHUNKED + "10000000000000001|x|0||",
            CHUNKED + "1|xyz|0||",
            CHUNKED + "1;a\nb|x|0||",
            CHUNKED + "1\nx\n0\n\n",
            CHUNKED + "0|");
    return Stream.concat(
        badRequests.map(request -> arguments(400, request)),
        Stream.of(
            arguments(501, PUT + "Transfer-Encoding: gzip, chunked||0||"),
            arguments(505, "GET /a HTTP/2.0||"),
            arguments(414, "GET /" + "a".repeat(9_000) + " HTTP/1.1||"),
            arguments(431, PUT + "X: " + "a".repeat(17_000) + "||")));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("invalid")
  void anInvalidRequestIsRejectedAndNothingAfterItRuns(int status, String request)
      throws IOException {
    Socket client = server.connect("GET /first HTTP/1.1||" + request + LAST);

    assertThat(statuses(client)).as(request).containsExactly(200, status);
    assertThat(server.executed).containsExactly("/first");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PUT + "Content-Length: 3||x y",
        PUT + "content-length:\t003 ||x y|",
        PUT + "Transfer-Encoding: Chunked||1;name=value|x|2| y|0|Trailer: z||",
        "PUT /a HTTP/1.0|Connection: keep-alive|Content-Length: 3||x y"
      })
  void aValidBodyEndsWhereItsFramingSays(String request) throws IOException {
    assertThat(statuses(server.connect(request + LAST))).containsExactly(200, 200);
    assertThat(server.executed).containsExactly("/ax y", "/last");
  }

  @Test
  void aRequestWithoutFramingHasNoBody() throws IOException {
    String request = "GET /a HTTP/1.1|Sec-WebSocket-Key1: 1|Sec-WebSocket-Key2: 2||";

    assertThat(statuses(server.connect(request + LAST))).containsExactly(200, 200);
    assertThat(server.executed).containsExactly("/a", "/last");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /a HTTP/1.1|Connection: keep-alive, Close||", "GET /a HTTP/1.0||"})
  void nothingRunsAfterTheLastRequestOfAConnection(String request) throws IOException {
    assertThat(statuses(server.connect(request + LAST))).containsExactly(200);
    assertThat(server.executed).containsExactly("/a");
  }

  @Test
  void pipelinedRequestsAreAnsweredAfterTheClientHasClosedItsSide() throws IOException {
    Socket client = server.connect("GET /a HTTP/1.1||".repeat(200));
    client.shutdownOutput();

    assertThat(statuses(client)).hasSize(200).containsOnly(200);
  }

  @Test
  void aLargeResponseIsSentInFullAfterTheClientHasClosedItsSide() throws IOException {
    Socket client = server.connect("GET /a HTTP/1.1||".repeat(200) + "GET /large HTTP/1.1||");
    client.shutdownOutput();

    assertThat(client.getInputStream().transferTo(OutputStream.nullOutputStream()))
        .isGreaterThan(TestServer.RESPONSE_BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT + "Content-Length: 9||half", CHUNKED + "1|x|", PUT + "Host: a|"})
  void aTruncatedRequestFailsAtOnce(String request) throws IOException {
    Socket client = server.connect(request);
    client.shutdownOutput();

    assertThat(statuses(client)).containsExactly(400);
    assertThat(server.executed).isEmpty();
  }

  @Test
  void aRejectionReachesAClientThatIsStillSending() throws IOException {
    Socket client = server.connect(PUT + "X: " + "a".repeat(8 << 20) + "||");

    assertThat(statuses(client)).containsExactly(431);
  }

  @Test
  void theVerdictDoesNotDependOnHowTheBytesAreSplit() {
    assertThat(isValidByteByByte(CHUNKED + "a;b=c|0123456789|2|\r\n|0|X: y||" + LAST)).isTrue();
    assertThat(isValidByteByByte(CHUNKED + "1|x|1 1|x|0||")).isFalse();
    assertThat(isValidByteByByte(PUT + "X: y| z||")).isFalse();
  }

  private static boolean isValidByteByByte(String text) {
    EmbeddedChannel channel = new EmbeddedChannel(new RequestDecoder());
    text.replace("|", "\r\n")
        .chars()
        .forEach(next -> channel.writeInbound(Unpooled.buffer().writeByte(next)));
    boolean isValid =
        channel.inboundMessages().stream()
            .allMatch(each -> ((HttpObject) each).decoderResult().isSuccess());
    channel.finishAndReleaseAll();
    return isValid;
  }
}
