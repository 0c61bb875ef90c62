/** Commands that manage tasks, queues and schedules. */
@NullMarked
package io.kringle.cli.tasks;

import org.jspecify.annotations.NullMarked;
