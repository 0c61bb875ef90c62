package io.kringle.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** An HTTP client that fails if a response or an event contradicts the OpenAPI document. */
final class ContractClient extends HttpClient {
  private final HttpClient client = HttpClient.newHttpClient();

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return checked(client.send(request, checkingEvents(request, handler)));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    // Stages derived from the client's future still abort the exchange when they are cancelled.
    return client
        .sendAsync(request, checkingEvents(request, handler))
        .thenApply(ContractClient::checked);
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
    return sendAsync(request, handler);
  }

  private static <T> HttpResponse<T> checked(HttpResponse<T> response) {
    Contract.of(response.request()).ifPresent(contract -> contract.check(response));
    return response;
  }

  private static <T> BodyHandler<T> checkingEvents(HttpRequest request, BodyHandler<T> handler) {
    Optional<Contract> stream = Contract.of(request).filter(Contract::isStream);
    return head ->
        stream.isPresent() && head.statusCode() == 200
            ? new EventChecker<>(stream.get(), handler.apply(head))
            : handler.apply(head);
  }

  /** Fails the stream at the first event that the document does not permit. */
  private static final class EventChecker<T> implements BodySubscriber<T> {
    private final Contract contract;
    private final BodySubscriber<T> reader;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private String type = "";

    EventChecker(Contract contract, BodySubscriber<T> reader) {
      this.contract = contract;
      this.reader = reader;
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      try {
        buffers.forEach(buffer -> scan(buffer.duplicate()));
      } catch (AssertionError violation) {
        reader.onError(violation);
        return;
      }
      reader.onNext(buffers);
    }

    private void scan(ByteBuffer bytes) {
      while (bytes.hasRemaining()) {
        byte next = bytes.get();
        if (next != '\n') {
          line.write(next);
          continue;
        }
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (text.startsWith("event: ")) {
          type = text.substring("event: ".length());
        } else if (text.startsWith("data: ")) {
          contract.checkEvent(type, text.substring("data: ".length()));
        }
      }
    }

    @Override
    public CompletionStage<T> getBody() {
      return reader.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      reader.onSubscribe(subscription);
    }

    @Override
    public void onError(Throwable failure) {
      reader.onError(failure);
    }

    @Override
    public void onComplete() {
      reader.onComplete();
    }
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return client.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return client.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return client.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return client.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return client.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return client.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return client.authenticator();
  }

  @Override
  public Version version() {
    return client.version();
  }

  @Override
  public Optional<Executor> executor() {
    return client.executor();
  }
}
