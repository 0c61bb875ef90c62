/** A Spring Boot application that hosts the entities of an auction, as a client of servers. */
@NullMarked
package io.kringle.samples.auction;

import org.jspecify.annotations.NullMarked;
