package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of distributing a blob (a large immutable file) to one node.
 *
 * @param node the receiving node
 * @param elapsed the time until the node had the whole blob, or failed
 * @param failure the reason why the node does not have the blob; empty on success
 */
public record BlobDelivery(RingMember node, Duration elapsed, Optional<String> failure) {}
