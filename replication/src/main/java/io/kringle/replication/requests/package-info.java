/** Carries a request of any type to the leader of its arc, and retries it until its deadline. */
@NullMarked
package io.kringle.replication.requests;

import org.jspecify.annotations.NullMarked;
