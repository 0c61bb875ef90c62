/** Commands that publish to topics, subscribe to them and manage durable topics. */
@NullMarked
package io.kringle.cli.topics;

import org.jspecify.annotations.NullMarked;
