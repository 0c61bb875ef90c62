/** The worker side of task queues: polling for tasks, running attempts and reporting results. */
@NullMarked
package io.kringle.tasks.protocol.worker;

import org.jspecify.annotations.NullMarked;
