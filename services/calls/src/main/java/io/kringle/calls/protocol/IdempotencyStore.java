package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage.Begin;
import io.kringle.calls.messages.IdempotencyMessage.Complete;
import io.kringle.calls.messages.IdempotencyMessage.Heartbeat;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.Layer;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Deduplicates service requests. The start and the response of each request are stored on a
 * majority, and a repeated request receives the stored response.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public final class IdempotencyStore implements Layer {
  /** The stored responses of deduplicated calls, one collection per key. */
  public static final CollectionKind KIND = new CollectionKind(2);

  /** The maximum size of a stored response. For a larger one, only its completion is stored. */
  public static final int MAX_REPLY_BYTES = 900 * 1024;

  private final World world;
  private final ServiceClient client;

  /** Starts to serve the stored responses that this node leads. */
  public IdempotencyStore(ServiceHost host) {
    world = host.world();
    client =
        ReplicatedService.of(KIND, ResponseCollection::new)
            .prefetch(ResponseCollection::prefetchState, ResponseCollection::prefetchRequest)
            .longPoll(Begin.class, ResponseCollection::begin)
            .async(Heartbeat.class, (responses, beat, open) -> responses.begin(beat.begin(), open))
            .async(Complete.class, ResponseCollection::complete)
            .describedAs(items -> "the idempotency record of a service key")
            .start(host)
            .client();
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
      Policy memory,
      Consumer<Consumer<Result<ServiceResponse>>> handler,
      Consumer<Result<ServiceResponse>> done) {
    new IdempotentRequest(world, client, key, name, memory, handler, done).begin();
  }

  /**
   * The deduplication policy of a request.
   *
   * @param keep the time for which the response is stored
   * @param isIdempotent whether another node may handle the request if the first is lost
   * @param within the caller's timeout
   * @param fingerprint if it {@linkplain RequestKey#differ differs} from that of the known request,
   *     this one fails with {@code INVALID}
   */
  public record Policy(Duration keep, boolean isIdempotent, Duration within, long fingerprint) {}
}
