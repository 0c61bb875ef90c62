/**
 * The replica group of one arc on this node, which connects consensus, leader duties and transfers;
 * also merges, disk checks, decommissioning and forced recovery.
 */
@NullMarked
package io.kringle.replication.internal.group;

import org.jspecify.annotations.NullMarked;
