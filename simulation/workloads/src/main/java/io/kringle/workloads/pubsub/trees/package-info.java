/** Measures the multicast trees of topics in a large ring, for {@code kringle sim trees}. */
@NullMarked
package io.kringle.workloads.pubsub.trees;

import org.jspecify.annotations.NullMarked;
