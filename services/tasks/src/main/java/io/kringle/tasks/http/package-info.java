/** The HTTP routes of queues, tasks, schedules and workers. */
@NullMarked
package io.kringle.tasks.http;

import org.jspecify.annotations.NullMarked;
