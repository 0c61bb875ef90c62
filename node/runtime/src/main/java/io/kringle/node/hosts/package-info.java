/** Lets the owner of a key pass requests to the nodes that host a service or a type of entity. */
@NullMarked
package io.kringle.node.hosts;

import org.jspecify.annotations.NullMarked;
