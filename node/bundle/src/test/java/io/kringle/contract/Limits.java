package io.kringle.contract;

import java.time.Duration;

/** How long one attempt at a job may take, and how many attempts stored work gets. */
record Limits(Duration timeout, int attempts) {}
