/**
 * The interface between a member and the storage engine that keeps its replicas ({@link
 * io.kringle.storage.StorageProvider}). Unlike protocol code, engines may use threads, files and
 * clocks.
 */
@NullMarked
package io.kringle.storage;

import org.jspecify.annotations.NullMarked;
