/**
 * The duties of an arc's leader besides log replication: it serves reads, writes, scans and
 * watches, expires records, and chooses the members.
 */
@NullMarked
package io.kringle.replication.internal.leading;

import org.jspecify.annotations.NullMarked;
