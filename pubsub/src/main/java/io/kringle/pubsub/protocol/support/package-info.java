/** Components shared by the topic packages: ledger reads, chunking and duplicate detection. */
@NullMarked
package io.kringle.pubsub.protocol.support;

import org.jspecify.annotations.NullMarked;
