/** The access tokens of clients: a client's own token, and the verification of those of peers. */
@NullMarked
package io.kringle.node.tokens;

import org.jspecify.annotations.NullMarked;
