/**
 * Consumer groups: the dispatcher, which runs on the leader of the group's offset, and the members.
 */
@NullMarked
package io.kringle.pubsub.protocol.group;

import org.jspecify.annotations.NullMarked;
