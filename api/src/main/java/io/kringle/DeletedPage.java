package io.kringle;

import java.util.Optional;

/**
 * The result of deleting one page of keys with {@link KringleStore#deletePage}.
 *
 * @param deleted the number of values that this call deleted
 * @param next the cursor for the next page; empty after the last page
 */
public record DeletedPage(long deleted, Optional<String> next) {}
