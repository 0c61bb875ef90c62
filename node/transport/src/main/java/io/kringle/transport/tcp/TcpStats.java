package io.kringle.transport.tcp;

import java.util.Optional;

/**
 * Statistics of a transport since its creation.
 *
 * @param connections currently open or being established
 * @param queuedBytes currently waiting to be written, for all peers
 * @param framesOut messages accepted for sending
 * @param bytesOut accepted for sending, including frame headers
 * @param droppedFull messages dropped because a peer's queue was full
 * @param droppedTooLarge messages dropped because they exceed the frame size
 * @param malformed invalid frames; each closed its connection
 * @param dialBacks advertised addresses that this node has dialled back
 * @param tunnels connections of clients that this member currently passes on to other members
 * @param refusedTunnels requests for a member that this node could not serve
 * @param refusedHandshakes connections refused by either side
 * @param lastRefusal the reason of the latest refusal
 */
public record TcpStats(
    int connections,
    long queuedBytes,
    long framesIn,
    long framesOut,
    long bytesIn,
    long bytesOut,
    long droppedFull,
    long droppedTooLarge,
    long malformed,
    long dialBacks,
    int tunnels,
    long refusedTunnels,
    long refusedHandshakes,
    Optional<String> lastRefusal) {}
