package io.kringle.spring;

import io.kringle.Health;
import io.kringle.Kringle;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's health for Spring Boot Actuator, in a form that is independent of the Spring Boot
 * version.
 */
record HealthSummary(String status, Map<String, Object> details) {

  /** Blocks for at most a second, after which the node counts as unresponsive. */
  static HealthSummary of(Kringle node) {
    Health health = node.health().await();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("problems", health.problems());
    details.put("risks", health.risks());
    details.put("actions", health.actions());
    details.put("warnings", health.warnings());
    String status = health.isReady() ? "UP" : "OUT_OF_SERVICE";
    return new HealthSummary(health.isLive() ? status : "DOWN", details);
  }
}
