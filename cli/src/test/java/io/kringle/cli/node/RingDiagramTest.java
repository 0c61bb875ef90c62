package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.kringle.ArcRecovery;
import io.kringle.KeyLocation;
import io.kringle.cli.Golden;
import io.kringle.cli.support.LineWrapper;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class RingDiagramTest {
  /** Reads an omitted list as an empty one, to keep the examples short. */
  private static final ObjectMapper MAPPER =
      HttpJson.MAPPER
          .rebuild()
          .withConfigOverride(
              List.class,
              lists -> lists.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .build();

  private static String draw(JsonNode ring) {
    return RingDiagram.of(MAPPER.convertValue(ring, RingJson.Ring.class));
  }

  @Test
  void drawsEachNodeAtItsIdWithItsOwnedRange() throws JacksonException {
    String picture =
        draw(
            MAPPER.readTree(
                """
                {"nodes": [
                  {"id": "4000000000000000000000000000000000000000", "endpoint": "a:1",
                   "name": "shop", "state": "up", "version": "1.0", "zone": "a",
                   "from": "2000000000000000000000000000000000000000",
                    "to": "8000000000000000000000000000000000000000"},
                  {"id": "c000000000000000000000000000000000000000", "endpoint": "b:2",
                   "name": "shop", "state": "up", "version": "1.0", "zone": "a",
                   "from": "8000000000000000000000000000000000000000",
                    "to": "2000000000000000000000000000000000000000"}
                ], "partial": false}
                """));
    String[] lines = picture.lines().toArray(String[]::new);
    assertThat(lines[8].stripLeading()).startsWith("B").endsWith("A");
    assertThat(lines[0]).contains("b").doesNotContain("a");
    assertThat(picture)
        .contains("A  4000000000000000000000000000000000000000  a:1")
        .contains("owns 20000000 to 80000000, 37.5 %")
        .contains("62.5 %")
        .endsWith("2 nodes");
  }

  @Test
  void listsArcsBelowNodes() throws JacksonException {
    String picture =
        draw(
            MAPPER.readTree(
                """
                {"nodes": [], "arcs": [
                  {"number": "00000000000000ff",
                   "from": "2000000000000000000000000000000000000000",
                   "to": "8000000000000000000000000000000000000000",
                   "term": 7, "leader": "4000000000000000000000000000000000000000",
                   "members": [{"id": "4000000000000000000000000000000000000000", "endpoint": "a:1"},
                     {"id": "c000000000000000000000000000000000000000", "endpoint": "b:2"}],
                   "lags": [{"member": "c000000000000000000000000000000000000000", "entries": 12}],
                   "learners": [{"id": "d000000000000000000000000000000000000000",
                     "endpoint": "c:3"}],
                   "health": "degraded", "problems": ["d0000000 is being filled", "and more"]}
                ], "partial": false}
                """));
    assertThat(picture)
        .endsWith(
            """
            0 nodes
              00000000000000ff  20000000 to 80000000  term 7  leader 40000000
                  members 40000000 c0000000-12 (d0000000)
                  degraded: d0000000 is being filled; and more\
            """);
  }

  /** With what makes lines long: addresses, ids, lags, members and problems. */
  @Test
  void linesFitTheTerminalOrAreWrappedOnPurpose() throws IOException {
    JsonNode ring =
        MAPPER.readTree(
            """
            {"nodes": [
              {"id": "4000000000000000000000000000000000000000", "endpoint": "10.0.0.1:7400",
               "tags": ["gpu", "zone=eu-central-1a", "rack=17", "disk=nvme", "team=checkout"],
               "name": "shop", "state": "up", "version": "1.0", "zone": "a",
               "from": "2000000000000000000000000000000000000000",
                "to": "8000000000000000000000000000000000000000"},
              {"id": "8000000000000000000000000000000000000000",
               "endpoint": "[2001:0db8:85a3:0000:0000:8a2e:0370:7334]:65535",
               "name": "shop", "state": "up", "version": "1.0", "zone": "a",
               "from": "8000000000000000000000000000000000000000",
                "to": "a000000000000000000000000000000000000000"},
              {"id": "c000000000000000000000000000000000000000",
               "endpoint": "kringle-0.kringle-headless.a-namespace-with-a-name.svc.cluster.local:7400",
               "name": "shop", "state": "up", "version": "1.0", "zone": "a",
               "from": "a000000000000000000000000000000000000000",
                "to": "2000000000000000000000000000000000000000"}
            ], "absent": [
              {"id": "e000000000000000000000000000000000000000", "endpoint": "10.0.0.4:7400",
               "name": "shop-4", "state": "stopped", "version": "0.9", "zone": "a", "tags": ["gpu"]}
            ], "partial": false}
            """);
    ObjectNode arc = ((ObjectNode) ring).putArray("arcs").addObject();
    arc.put("number", "fffffffffffffffe").put("from", "8".repeat(40)).put("to", "a".repeat(40));
    arc.put("term", Long.MAX_VALUE).put("leader", "c".repeat(40)).put("health", "degraded");
    ArrayNode members = arc.putArray("members");
    ArrayNode lags = arc.putArray("lags");
    for (int i = 0; i < 9; i++) {
      String id = String.valueOf(i).repeat(40);
      members.addObject().put("id", id);
      lags.addObject().put("member", id).put("entries", 1_000_000L * i);
    }
    arc.putArray("problems").add("a member is " + "quite ".repeat(20) + "slow").add("and more");

    Golden.check("ring.txt", draw(ring) + "\n");
    assertThat(draw(ring).lines().filter(line -> line.length() > LineWrapper.WIDTH)).isEmpty();
  }

  @Test
  void arcDetailsFitTerminalWidth() throws IOException {
    String members =
        """
        "members": [
          {"id": "4000000000000000000000000000000000000000", "endpoint": "10.0.0.1:7400",
           "state": "dead"},
          {"id": "8000000000000000000000000000000000000000", "state": "does not answer",
           "endpoint": "[2001:0db8:85a3:0000:0000:8a2e:0370:7334]:65535"}]
        """;
    String bounds =
        """
        "number": "00000000000000ff", "from": "2000000000000000000000000000000000000000",
        "to": "8000000000000000000000000000000000000000",
        "lags": [{"member": "4000000000000000000000000000000000000000", "entries": 1234567}]
        """;
    JsonNode place =
        MAPPER.readTree(
            "{\"key\": \"a\\nkey\", \"id\": \"ff\","
                + bounds
                + ", \"term\": 7, \"health\": \"unavailable\", \"problems\": [\"no leader, and"
                + " most of its members have not been heard of for longer than an election"
                + " takes\"],"
                + members
                + ", \"learners\": [{\"id\": \"ee\", \"endpoint\": \"b:2\"}]}");
    JsonNode found =
        MAPPER.readTree(
            "{\"arc\": {"
                + bounds
                + ", \"records\": 10},  \"lastIndex\": 5, \"lastTerm\": 3,"
                + " \"continued\": [{\"from\": \"%s\", \"to\": \"%s\"}],"
                    .formatted("a".repeat(40), "b".repeat(40))
                + members
                + "}");

    String text =
        NodeCommands.format(MAPPER.convertValue(place, KeyLocation.class))
            + "\n\n"
            + ArcRecoverCommand.format(MAPPER.convertValue(found, ArcRecovery.class))
            + "\n";

    Golden.check("arc.txt", text);
    ObjectNode setAside = ((ObjectNode) found.deepCopy()).put("recovered", true);
    ObjectNode whole = (ObjectNode) setAside.at("/continued/0");
    whole.put("from", found.at("/arc/from").asString()).put("to", found.at("/arc/to").asString());
    assertThat(ArcRecoverCommand.format(MAPPER.convertValue(setAside, ArcRecovery.class)))
        .contains("this replica is set aside");
    assertThat(text.lines()).allMatch(line -> line.length() <= LineWrapper.WIDTH);
  }

  @Test
  void notesWhenSomeNodesDidNotRespond() throws JacksonException {
    assertThat(draw(MAPPER.readTree("{\"nodes\": [], \"partial\": true}")))
        .endsWith("0 nodes; some nodes did not respond");
  }
}
