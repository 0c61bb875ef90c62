/** Task queues: work that is kept until it is done, given up or cancelled. */
@NullMarked
package io.kringle.tasks;

import org.jspecify.annotations.NullMarked;
