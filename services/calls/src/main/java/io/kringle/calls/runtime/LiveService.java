package io.kringle.calls.runtime;

import io.kringle.CallContext;
import io.kringle.CallOptions;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.Names;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Implements {@link KringleService}: serializes and deserializes requests and responses. */
record LiveService<Q, A>(
    LiveServices services,
    String name,
    PayloadType<Q> requests,
    PayloadType<A> answers,
    ServiceOptions options)
    implements KringleService<Q, A> {

  @Override
  public KringleService<Q, A> deduplicated(Duration keep) {
    return new LiveService<>(services, name, requests, answers, options.keeping(keep));
  }

  @Override
  public KringleService<Q, A> idempotent() {
    return new LiveService<>(services, name, requests, answers, options.idempotent());
  }

  @Override
  public KringleService<Q, A> needs(ResourceRequest... needs) {
    return new LiveService<>(services, name, requests, answers, options.needing(List.of(needs)));
  }

  @Override
  public KringleService<Q, A> anywhere() {
    return new LiveService<>(services, name, requests, answers, options.anywhere());
  }

  @Override
  public Registration handle(BiFunction<Q, CallContext, A> handler) {
    return handleAsync((request, call) ->
        CompletableFuture.completedFuture(
            Objects.requireNonNull(handler.apply(request, call), "it returned null")));
  }

  @Override
  public Registration handleAsync(BiFunction<Q, CallContext, CompletionStage<A>> handler) {
    Objects.requireNonNull(handler);
    answers.checkClass();
    return services.register(
        name,
        options,
        (bytes, call) ->
            handler
                .apply(read(bytes), call.get())
                .thenApply(answer -> answers.write(Objects.requireNonNull(answer, "it is null"))));
  }

  private Q read(byte[] request) {
    try {
      return requests.read(request);
    } catch (MalformedEntityException mismatch) {
      throw new MalformedRequestException(mismatch);
    }
  }

  @Override
  public KringleFuture<A> call(String key, Q request, CallOptions how) {
    return services.calls().validating(() -> send(key, request, how));
  }

  private KringleFuture<A> send(String key, Q request, CallOptions how) {
    Objects.requireNonNull(request, "the request is null");
    boolean isKeyed = how.idempotencyKey().isPresent();
    byte[] bytes = isKeyed ? requests.writeStable(request) : requests.write(request);
    long fingerprint = isKeyed ? RequestKey.fingerprintOf(bytes) : RequestKey.UNCHECKED;
    Names.checkEncodable("the key", Arguments.key(key));
    OutgoingCall.Target target =
        new OutgoingCall.Target(Id.ofKey(key), Optional.of(key), name, false);
    OutgoingCall.Options sending =
        new OutgoingCall.Options(
            how.timeout(), how.idempotencyKey(), how.priority(), how.headers(), fingerprint);
    return new OutgoingCall<>(services, target, Bytes.of(bytes), sending, answers).start();
  }
}
