/** Durable task queues with retries, priorities, rate limits and schedules. */
@NullMarked
package io.kringle.tasks;

import org.jspecify.annotations.NullMarked;
