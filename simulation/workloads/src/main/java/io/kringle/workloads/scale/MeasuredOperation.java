package io.kringle.workloads.scale;

import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.util.List;

/**
 * Describes an API call whose outcome the scalability simulation records.
 *
 * @param needs the ids whose arcs serve the call
 */
record MeasuredOperation(Application node, String name, List<Id> needs) {
  static MeasuredOperation of(Application node, String name, Id... needs) {
    return new MeasuredOperation(node, name, List.of(needs));
  }
}
