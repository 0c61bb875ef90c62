/**
 * The migrations of stored data. No other package knows an earlier format: a node passes its data
 * directory through {@link io.kringle.node.formats.DirectoryUpgrade} before it reads it, and the
 * pages of a backup pass through {@link io.kringle.node.formats.PageUpgrade}.
 * docs/internals/formats.md lists the formats, and explains how to add one.
 */
@NullMarked
package io.kringle.node.formats;

import org.jspecify.annotations.NullMarked;
