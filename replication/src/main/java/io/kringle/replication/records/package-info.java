/** Key-value records: their messages, client and leader. */
@NullMarked
package io.kringle.replication.records;

import org.jspecify.annotations.NullMarked;
