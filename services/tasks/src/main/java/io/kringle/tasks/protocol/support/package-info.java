/** Components shared by the task packages: partition ids, recurrences and cron expressions. */
@NullMarked
package io.kringle.tasks.protocol.support;

import org.jspecify.annotations.NullMarked;
