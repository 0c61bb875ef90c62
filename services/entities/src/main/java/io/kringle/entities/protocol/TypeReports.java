package io.kringle.entities.protocol;

import io.kringle.EntityTypeStatus;
import io.kringle.HostedName;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes each node's statistics for a type of entity, and adds them up. They travel as {@linkplain
 * io.kringle.node.spi.Layer#resources resources}.
 */
public final class TypeReports {
  /** The kind of the resources. */
  public static final String KIND = "entities";

  /** The maximum number of types that a member reports. */
  static final int MAX_TYPES = 200;

  /** A name has no slash. A later release may append fields. */
  private static final Pattern REPORT =
      Pattern.compile("([^/]+)" + "/(\\d{1,14})".repeat(4) + "(?:/.*)?");

  private TypeReports() {}

  static String write(String type, long activations, IntSummaryStatistics mailboxes) {
    return String.join(
        "/",
        type,
        Long.toString(mailboxes.getCount()),
        Long.toString(activations),
        Long.toString(mailboxes.getSum()),
        Integer.toString(Math.max(0, mailboxes.getMax())));
  }

  /** Adds up the reports and the hosts by type, sorted by name. Skips malformed reports. */
  public static List<EntityTypeStatus> sum(List<String> reports, List<HostedName> hosts) {
    Map<String, EntityTypeStatus> types = new TreeMap<>();
    for (String report : reports) {
      Matcher fields = REPORT.matcher(report);
      if (fields.matches()) {
        types.merge(fields.group(1), read(fields), TypeReports::add);
      }
    }
    for (HostedName hosted : hosts) {
      if (hosted.kind() == HostedName.Kind.ENTITY) {
        EntityTypeStatus idle = new EntityTypeStatus(hosted.name(), hosted.count(), 0, 0, 0, 0);
        types.merge(hosted.name(), idle, TypeReports::add);
      }
    }
    return List.copyOf(types.values());
  }

  private static EntityTypeStatus read(Matcher fields) {
    return new EntityTypeStatus(
        fields.group(1),
        0,
        Long.parseLong(fields.group(2)),
        Long.parseLong(fields.group(3)),
        Long.parseLong(fields.group(4)),
        Long.parseLong(fields.group(5)));
  }

  private static EntityTypeStatus add(EntityTypeStatus one, EntityTypeStatus other) {
    return new EntityTypeStatus(
        one.name(),
        one.hosts() + other.hosts(),
        one.active() + other.active(),
        one.activations() + other.activations(),
        one.messages() + other.messages(),
        Math.max(one.largestMailbox(), other.largestMailbox()));
  }
}
