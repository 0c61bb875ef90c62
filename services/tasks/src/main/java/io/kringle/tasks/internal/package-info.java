/** Components shared by the task packages: partition ids, recurrences and cron expressions. */
@NullMarked
package io.kringle.tasks.internal;

import org.jspecify.annotations.NullMarked;
