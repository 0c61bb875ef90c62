package io.kringle.common.access;

import io.kringle.common.FairShare;
import io.kringle.common.Ranges;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The permissions that an access token gives to a client. The methods named {@code denial} return
 * the reason why an action is denied, or empty if it is permitted.
 *
 * @param id the id of the caller's token
 * @param name the name of that token
 * @param roles the roles; {@link Role#ADMIN} includes all others
 * @param keys the prefixes of the permitted keys; the empty prefix matches all
 * @param topics the prefixes of the permitted topics, queues and services
 * @param expires when the token expires; empty: never
 */
public record Grant(
    String id,
    String name,
    Set<Role> roles,
    List<String> keys,
    List<String> topics,
    Optional<Instant> expires) {
  public static final List<String> ALL = List.of("");

  /** The maximum number of a token's prefixes for keys, and for topics. */
  public static final int MAX_PREFIXES = 64;

  /** Permits everything, on a node that requires no tokens. */
  public static final Grant OPEN =
      new Grant("none", "none", EnumSet.allOf(Role.class), ALL, ALL, Optional.empty());

  /** Permits nothing, for an unauthenticated caller. */
  public static final Grant NOTHING =
      new Grant("none", "none", EnumSet.noneOf(Role.class), List.of(), List.of(), Optional.empty());

  // The Java API defines these too, and neither module depends on the other.
  private static final String INTERNAL = ".kringle/";
  private static final String DEAD_LETTER_PREFIX = "dead-letters/";
  private static final int ABBREVIATED_LENGTH = 40;
  private static final int MAX_LABEL_LENGTH = 128;

  /** Copies the collections. */
  public Grant {
    Set<Role> copy = EnumSet.noneOf(Role.class);
    copy.addAll(roles);
    roles = Collections.unmodifiableSet(copy);
    keys = List.copyOf(keys);
    topics = List.copyOf(topics);
  }

  /**
   * Returns the text by which shared limits, messages and health name the token; {@link
   * FairShare#ANONYMOUS} on a node that requires no tokens.
   */
  public String label() {
    return id.equals(OPEN.id) ? FairShare.ANONYMOUS : abbreviate(name) + " (" + id + ")";
  }

  /** Rejects a received or stored {@link #label} that is too long. */
  public static void checkLabel(String label) {
    Ranges.atMost("the length of a token's label", MAX_LABEL_LENGTH, label.length());
  }

  public boolean has(Role role) {
    return roles.contains(role) || roles.contains(Role.ADMIN);
  }

  public Optional<String> denial(Role role) {
    return has(role)
        ? Optional.empty()
        : Optional.of("the token '" + name + "' lacks the role " + role);
  }

  public Optional<String> keyDenial(Role role, String key) {
    return key.startsWith(INTERNAL)
        ? Optional.of("keys that begin with " + INTERNAL + " are reserved")
        : denial(role).or(() -> prefixDenial("keys", keys, key));
  }

  public Optional<String> nameDenial(Role role, String queueOrService) {
    return denial(role).or(() -> prefixDenial("topics", topics, queueOrService));
  }

  /**
   * Checks a role for a topic. A dead-letter topic holds the messages of its source topic, so the
   * name of the source decides. A shortened name hides the source and requires access to all.
   */
  public Optional<String> topicDenial(Role role, String topic) {
    String source = topic;
    while (source.startsWith(DEAD_LETTER_PREFIX)) {
      int endOfGroup = source.indexOf('/', DEAD_LETTER_PREFIX.length());
      source = endOfGroup < 0 ? "" : source.substring(endOfGroup + 1);
    }
    return nameDenial(role, source);
  }

  /** Checks a role for the whole ring, which requires access to all keys and topics. */
  public Optional<String> ringDenial(Role role) {
    boolean isUnrestricted = keys.contains("") && topics.contains("");
    String reason =
        "this operation needs a token with access to all keys and topics, but the token '"
            + name
            + "' is restricted to certain prefixes";
    return denial(role).or(() -> isUnrestricted ? Optional.empty() : Optional.of(reason));
  }

  private Optional<String> prefixDenial(String what, List<String> prefixes, String requested) {
    if (prefixes.stream().anyMatch(requested::startsWith)) {
      return Optional.empty();
    }
    String allowed =
        prefixes.isEmpty()
            ? "no " + what
            : what
                + " that begin with "
                + prefixes.stream().map(Grant::abbreviate).collect(Collectors.joining(" or "));
    String used = requested.isEmpty() ? "all" : abbreviate(requested);
    return Optional.of("the token '" + name + "' permits " + allowed + ", not " + used);
  }

  private static String abbreviate(String name) {
    return name.length() <= ABBREVIATED_LENGTH
        ? "'" + name + "'"
        : "'" + name.substring(0, ABBREVIATED_LENGTH) + "…'";
  }
}
