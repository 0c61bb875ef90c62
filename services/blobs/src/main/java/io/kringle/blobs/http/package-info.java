/** The HTTP routes of blobs: streamed uploads and downloads, distribution and names. */
@NullMarked
package io.kringle.blobs.http;

import org.jspecify.annotations.NullMarked;
