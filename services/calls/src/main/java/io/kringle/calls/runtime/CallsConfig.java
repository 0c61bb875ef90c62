package io.kringle.calls.runtime;

import io.kringle.common.SettingRules;

/**
 * Limits of the requests to a node's services.
 *
 * @param requests the maximum number of unanswered requests; at least 1
 * @param requestBytes their maximum total size; at least 1
 */
public record CallsConfig(int requests, long requestBytes) {
  public CallsConfig {
    SettingRules.requirePositive("requests", requests);
    SettingRules.requirePositive("request-bytes", requestBytes);
  }
}
