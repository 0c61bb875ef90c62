package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The metadata of a request, passed to the handler of a {@link KringleService}.
 *
 * @param key the key that the caller specified; for a request sent to an id, the 40 hexadecimal
 *     digits of that id
 * @param id the unique id of the request, which stays the same when the request is resent
 * @param caller the id of the calling node
 * @param timeLeft the part of the caller's timeout that remained when the handler started, not
 *     counting the usual time in transit
 * @param headers the {@linkplain CallOptions#headers headers} of the call
 * @param cancelled completes, on a handler thread, if the caller cancels the call before its
 *     timeout. The handler may then stop, since nobody reads its response. It never completes for a
 *     call with an idempotency key, whose response is stored for a retry
 */
public record CallContext(
    String key,
    String id,
    String caller,
    Duration timeLeft,
    Headers headers,
    CompletionStage<Void> cancelled) {}
