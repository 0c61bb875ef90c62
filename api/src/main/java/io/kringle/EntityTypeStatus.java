package io.kringle;

/**
 * Describes the entities (keyed actors) of one type, on all members that responded.
 *
 * @param name the name of the type
 * @param members the members that host the type; normally all of them
 * @param active the entities that are active now
 * @param activations the activations since each member registered the type
 * @param messages the unanswered messages in all mailboxes
 * @param largestMailbox the unanswered messages of the entity that has the most
 */
public record EntityTypeStatus(
    String name, int members, long active, long activations, long messages, long largestMailbox) {}
