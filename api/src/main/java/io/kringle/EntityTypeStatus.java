package io.kringle;

/**
 * Describes the entities (keyed actors) of one type, on all members that responded.
 *
 * @param name the name of the type
 * @param hosts the members and clients that host the type
 * @param active the entities that are active now
 * @param activations the activations since each member began to serve the type
 * @param messages the unanswered messages in all mailboxes
 * @param largestMailbox the unanswered messages of the entity that has the most
 */
public record EntityTypeStatus(
    String name, int hosts, long active, long activations, long messages, long largestMailbox) {}
