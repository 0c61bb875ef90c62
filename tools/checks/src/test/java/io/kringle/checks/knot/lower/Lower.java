package io.kringle.checks.knot.lower;

import io.kringle.checks.knot.upper.Upper;

/** Imports what is built on it, {@link Upper}, for this comment alone. */
public record Lower() {}
