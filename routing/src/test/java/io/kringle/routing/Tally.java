package io.kringle.routing;

/** Another application message: one that only some nodes know, and that may be handled twice. */
record Tally(int value) implements SentOnce {}
