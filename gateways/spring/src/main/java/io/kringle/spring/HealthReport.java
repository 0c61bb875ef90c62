package io.kringle.spring;

import io.kringle.Health;
import io.kringle.Kringle;
import java.util.LinkedHashMap;
import java.util.Map;

/** The health of a node in the terms of Actuator, independent of the version of Spring Boot. */
record HealthReport(String status, Map<String, Object> details) {

  /** Blocks for at most a second, after which the node counts as unresponsive. */
  static HealthReport of(Kringle node) {
    Health health = node.health().await();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("problems", health.problems());
    details.put("warnings", health.warnings());
    String status = health.isReady() ? "UP" : "OUT_OF_SERVICE";
    return new HealthReport(health.isLive() ? status : "DOWN", details);
  }
}
