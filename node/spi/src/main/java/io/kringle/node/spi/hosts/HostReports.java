package io.kringle.node.spi.hosts;

import io.kringle.HostedName;
import io.kringle.HostedName.Kind;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.node.spi.Layer;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes the hosts that a member knows, and merges the reports of all members. They travel as
 * {@linkplain Layer#resources resources}. A member reports itself, and the clients in its registry.
 */
public final class HostReports {
  /** The kind of the resources. */
  public static final String KIND = "hosts";

  private static final int MAX_NAMES = 200;

  /** Beyond this many hosts in all its reports, a member only counts them. */
  private static final int MAX_HOSTS = 1_024;

  /** The kind, the count, the hosts and the name. Only the name may contain a slash. */
  private static final Pattern REPORT =
      Pattern.compile("(SERVICE|ENTITY)/(\\d{1,6})/([^/]*)/(.+)", Pattern.DOTALL);

  private static final Pattern HOST = Pattern.compile("(\\w{40}),([^,;]+),([^,;]+),(true|false)");
  private static final Comparator<HostedName.Host> BY_NAME =
      Comparator.comparing(HostedName.Host::name).thenComparing(HostedName.Host::id);

  private HostReports() {}

  /** Describes a host, with defaults for what it has not declared. */
  public static HostedName.Host describe(Peer host, ClientProfile profile) {
    return new HostedName.Host(
        host.id().toString(),
        profile.name().isEmpty() ? host.id().brief() : profile.name(),
        profile.version().isEmpty() ? RingMember.UNKNOWN_VERSION : profile.version(),
        host.isClient());
  }

  /** Encodes names, each with all its hosts. */
  public static List<String> write(List<HostedName> names) {
    int each = MAX_HOSTS / Math.max(1, Math.min(names.size(), MAX_NAMES));
    return names.stream()
        .limit(MAX_NAMES)
        .map(hosted -> write(hosted, Math.min(HostedName.MAX_LISTED, each)))
        .toList();
  }

  private static String write(HostedName name, int limit) {
    String listed =
        name.hosts().stream()
            .sorted(BY_NAME)
            .limit(limit)
            .map(host -> host.id() + ',' + host.name() + ',' + host.version() + ',' + host.client())
            .collect(Collectors.joining(";"));
    return name.kind() + "/" + name.count() + '/' + listed + '/' + name.name();
  }

  /** Merges the reports of the members that have responded. Skips malformed reports. */
  public static List<HostedName> read(MemberList ring) {
    Map<String, HostedName> names = new TreeMap<>();
    ring.reports().stream()
        .flatMap(member -> member.resources(KIND).stream())
        .map(REPORT::matcher)
        .filter(Matcher::matches)
        .map(HostReports::read)
        .forEach(each -> names.merge(each.name() + '\0' + each.kind(), each, HostReports::merge));
    return List.copyOf(names.values());
  }

  private static HostedName read(Matcher report) {
    List<HostedName.Host> hosts =
        HOST.matcher(report.group(3))
            .results()
            .map(host ->
                new HostedName.Host(
                    host.group(1), host.group(2), host.group(3), host.group(4).equals("true")))
            .toList();
    return new HostedName(
        Kind.valueOf(report.group(1)), report.group(4), Integer.parseInt(report.group(2)), hosts);
  }

  /** Two members may report the same client while a registry moves. */
  private static HostedName merge(HostedName one, HostedName other) {
    List<HostedName.Host> all =
        Stream.concat(one.hosts().stream(), other.hosts().stream()).distinct().toList();
    int repeated = one.hosts().size() + other.hosts().size() - all.size();
    return new HostedName(
        one.kind(),
        one.name(),
        one.count() + other.count() - repeated,
        all.stream().sorted(BY_NAME).limit(HostedName.MAX_LISTED).toList());
  }
}
