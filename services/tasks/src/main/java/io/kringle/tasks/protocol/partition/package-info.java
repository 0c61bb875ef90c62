/**
 * The leader side of a queue partition: enqueuing, dispatching, completing and scheduling tasks.
 */
@NullMarked
package io.kringle.tasks.protocol.partition;

import org.jspecify.annotations.NullMarked;
