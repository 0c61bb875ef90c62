package io.kringle;

import java.time.Duration;

/**
 * What a {@linkplain KringleService typed service} is told of a request besides its content.
 *
 * @param key that the caller has named; of a request to an id, its 40 hexadecimal digits
 * @param id of the request: the same however often it is sent, and that of no other; empty if it
 *     came by {@link KringleServices#ask}
 * @param caller id of the node that the request comes from
 * @param timeLeft how long the caller still waited for an answer when the handler began, as far as
 *     this node knows: its way here is not counted; zero if the caller has given up, and of a
 *     request that came by {@link KringleServices#ask}
 */
public record CallContext(String key, String id, String caller, Duration timeLeft) {}
