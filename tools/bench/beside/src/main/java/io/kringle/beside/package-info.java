/**
 * Queues that are used today, measured as {@code TaskBenchmark} measures Kringle's. None of it is
 * part of Kringle.
 */
package io.kringle.beside;
