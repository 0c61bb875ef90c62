package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Deduplicates service requests. The start and the response of each request are stored on a
 * majority, and a repeated request receives the stored response.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public final class IdempotencyStore implements ItemCollections.Handler {
  /** The kind of the collections that hold the responses of one key. The number is persisted. */
  public static final CollectionKind KIND = CollectionKind.CALLS;

  /** The maximum size of a stored response. For a larger one, only its completion is stored. */
  public static final int MAX_REPLY_BYTES = 256 * 1024;

  private static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(IdempotencyMessage.Begin.class, IdempotencyMessage.Complete.class);

  private final CollectionContext node;
  private final LedCollections<ResponseCollection> led;

  /** Creates the store. The caller registers it as the handler of {@link #KIND}. */
  public IdempotencyStore(CollectionContext node) {
    this.node = node;
    this.led = new LedCollections<>(node, ResponseCollection::new);
  }

  /**
   * Handles a request unless it has been handled already.
   *
   * @param key the request's routing key, which determines where the state is stored
   * @param name the idempotency key, unique among the requests with this routing key
   * @param handler receives a callback for its result; not called for a known request. {@code
   *     UNAVAILABLE} and {@code OVERLOADED} mean that nothing was done, and are not stored; nor is
   *     {@code OUTCOME_UNKNOWN} for an idempotent request
   * @param done receives the new or stored response; {@code OUTCOME_UNKNOWN} if the handling node
   *     was lost or the response was too large to store; {@code UNAVAILABLE} if it was not handled
   */
  public void once(
      String key,
      String name,
      Memory memory,
      Consumer<Consumer<Result<ServiceResponse>>> handler,
      Consumer<Result<ServiceResponse>> done) {
    new IdempotentRequest(node, key, name, memory, handler, done).begin();
  }

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return REQUEST_TYPES;
  }

  @Override
  public String describe(Id collection) {
    return "the idempotency record of a service key";
  }

  @Override
  public void onRequest(Id collection, Message request, Consumer<Message> answer) {
    led.with(collection, responses -> responses.onRequest((IdempotencyMessage) request, answer));
  }

  @Override
  public void onLeadershipChanged() {
    led.changed();
  }

  @Override
  public void onItemsFound(Id collection) {
    led.with(collection, ResponseCollection::removeExpired);
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return led.hasDeadline(range);
  }

  /**
   * The deduplication policy of a request.
   *
   * @param keep the time for which the response is stored
   * @param isIdempotent whether another node may handle the request if the first is lost
   * @param within the caller's timeout
   */
  public record Memory(Duration keep, boolean isIdempotent, Duration within) {}
}
