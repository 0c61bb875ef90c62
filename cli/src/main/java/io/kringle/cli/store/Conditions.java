package io.kringle.cli.store;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import java.net.http.HttpResponse;

/** Versions as entity tags (RFC 9110, section 8.8.3), and how a write's outcome is printed. */
public final class Conditions {
  private Conditions() {}

  public static String etag(long version) {
    if (version < 0) {
      throw CommandFailure.usage("a version must be at least 0, was " + version);
    }
    return "\"" + version + "\"";
  }

  static void printVersion(boolean json, String key, HttpResponse<?> response) {
    long version = NodeClient.version(response).orElse(0L);
    System.out.println(
        json
            ? CommandJson.MAPPER
                .createObjectNode()
                .put("key", key)
                .put("version", version)
                .toString()
            : "version " + version);
  }
}
