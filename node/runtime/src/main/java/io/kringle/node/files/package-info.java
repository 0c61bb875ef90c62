/** The files of a node: its data directory, identity and credentials. */
@NullMarked
package io.kringle.node.files;

import org.jspecify.annotations.NullMarked;
