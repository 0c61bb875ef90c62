/** The client side of task queues: enqueuing tasks and sending requests to partition leaders. */
@NullMarked
package io.kringle.tasks.protocol.origin;

import org.jspecify.annotations.NullMarked;
