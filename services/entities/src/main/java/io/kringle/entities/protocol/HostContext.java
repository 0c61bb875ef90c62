package io.kringle.entities.protocol;

import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.util.function.Consumer;

/**
 * The facilities that all active entities (keyed actors) of a node share.
 *
 * @param inStep runs a task in a step of the node; may be called from any thread
 */
record HostContext(
    World world,
    Routing routing,
    EntityRecords records,
    ActivationTable table,
    StuckEntities warnings,
    Consumer<Runnable> inStep) {}
