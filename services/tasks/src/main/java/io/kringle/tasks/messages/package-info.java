/** The messages and stored items of task queues, and their wire numbers. */
@NullMarked
package io.kringle.tasks.messages;

import org.jspecify.annotations.NullMarked;
