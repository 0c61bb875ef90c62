package io.kringle.spi;

/**
 * Marks the class of a thread that runs the code of a node or a gateway. Callbacks that such a
 * thread adds to a future run as if they were added through {@link
 * io.kringle.KringleFuture#onLoop}, so they keep the order of the results and must not block.
 */
public interface InternalThread {}
