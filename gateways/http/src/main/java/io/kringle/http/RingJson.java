package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KeyLocation;
import io.kringle.NodeInfo;
import io.kringle.RingNodes;
import java.util.List;
import java.util.Optional;

/** Nodes, arcs and replicas as JSON. */
final class RingJson {
  private RingJson() {}

  static ObjectNode location(KeyLocation location) {
    NodeInfo.Replica replica = location.replica();
    ObjectNode json = Json.object().put("key", location.key()).put("id", location.id());
    json.set("arc", arc(replica.from(), replica.to()).put("number", replica.number()));
    json.put("term", replica.term());
    replica
        .leader()
        .flatMap(leader -> find(replica.members(), leader))
        .ifPresent(leader -> json.set("leader", member(leader)));
    json.set("members", members(replica, replica.members()));
    json.set("learners", members(replica, replica.learners()));
    health(replica, json);
    location.hops().ifPresent(hops -> json.put("hops", hops));
    return json;
  }

  private static Optional<NodeInfo.Member> find(List<NodeInfo.Member> members, String id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  static ObjectNode ring(RingNodes ring) {
    ObjectNode json = Json.object();
    ArrayNode nodes = json.putArray("nodes");
    ring.nodes().forEach(node -> nodes.add(node(node)));
    ArrayNode arcs = json.putArray("arcs");
    ring.arcs().forEach(replica -> arcs.add(replica(replica)));
    return json.put("partial", ring.partial());
  }

  static ObjectNode node(NodeInfo node) {
    ObjectNode json = Json.object().put("id", node.id()).put("endpoint", node.endpoint());
    node.ringId().ifPresent(ring -> json.put("ringId", ring));
    json.put("active", node.active());
    json.set("arc", arc(node.from(), node.to()));
    ObjectNode leaves = json.putObject("leafSet");
    leaves.set("clockwise", members(node.clockwise()));
    leaves.set("counterClockwise", members(node.counterClockwise()));
    ArrayNode arcs = json.putArray("arcs");
    node.arcs().forEach(replica -> arcs.add(replica(replica)));
    return json;
  }

  private static ObjectNode replica(NodeInfo.Replica replica) {
    ObjectNode json =
        arc(replica.from(), replica.to())
            .put("number", replica.number())
            .put("term", replica.term());
    replica.leader().ifPresent(leader -> json.put("leader", leader));
    json.set("members", members(replica, replica.members()));
    json.set("learners", members(replica, replica.learners()));
    json.put("records", replica.records()).put("applied", replica.applied());
    return health(replica, json);
  }

  private static ObjectNode health(NodeInfo.Replica replica, ObjectNode json) {
    json.put("health", replica.health());
    ArrayNode problems = json.putArray("problems");
    replica.problems().forEach(problems::add);
    return json;
  }

  /** Members, each with its lag as far as the leader knows it. */
  private static ArrayNode members(NodeInfo.Replica replica, List<NodeInfo.Member> members) {
    ArrayNode json = Json.array();
    for (NodeInfo.Member member : members) {
      ObjectNode one = member(member);
      replica.lagOf(member.id()).ifPresent(lag -> one.put("lag", lag));
      json.add(one);
    }
    return json;
  }

  private static ObjectNode arc(String from, String to) {
    return Json.object().put("from", from).put("to", to);
  }

  private static ArrayNode members(List<NodeInfo.Member> members) {
    ArrayNode json = Json.array();
    members.forEach(member -> json.add(member(member)));
    return json;
  }

  private static ObjectNode member(NodeInfo.Member member) {
    return Json.object().put("id", member.id()).put("endpoint", member.endpoint());
  }
}
