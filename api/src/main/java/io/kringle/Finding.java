package io.kringle;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The kinds of problems that a health report ({@link Health}, {@link RingHealth}) lists. Each line
 * ends with the code of its kind in brackets, such as {@code [node-down]}. The code is stable, and
 * the rest of the line is not. The guide {@code docs/reference/troubleshooting.md} has a section
 * for each code.
 *
 * <p>Later versions may add constants.
 */
public enum Finding {
  /** An arc works, but one of its replicas is missing or behind. */
  ARC_DEGRADED,
  /** An arc has no leader with a majority. */
  ARC_UNAVAILABLE,
  /** The copies of blobs have not been compared with their catalog. */
  BLOBS_UNACCOUNTED,
  /** A node holds blobs that the catalog does not list. */
  BLOBS_UNLISTED,
  /** Blobs have fewer confirmed copies than they want. */
  BLOB_COPIES_MISSING,
  /** Blobs want more copies than the ring has nodes. */
  BLOB_COPIES_REDUCED,
  /** Blobs have only one copy. */
  BLOB_SINGLE_COPY,
  /** No copy of a blob is reachable. */
  BLOB_UNREACHABLE,
  /** A certificate expires soon, or has expired. */
  CERTIFICATE_EXPIRY,
  /** A node keeps its certificate, because the changed files cannot work. */
  CERTIFICATE_REFUSED,
  /** A client reaches no member. */
  CLIENT_DISCONNECTED,
  /** The clock of a node differs from those of the other nodes. */
  CLOCK_SKEW,
  /** A collection works again after a failure. */
  COLLECTION_RESUMED,
  /** A collection rejects requests, because its handler has failed. */
  COLLECTION_SUSPENDED,
  /** A consumer group or durable subscription does not get past a message. */
  CONSUMER_STUCK,
  /** A node keeps data of a range that was declared empty. */
  DATA_SET_ASIDE,

  /** A consumer group has dead letters. */
  DEAD_LETTERS,
  /** A node rejects writes, because its disk is nearly full. */
  DISK_NEARLY_FULL,
  /** The disk of a node is slow. */
  DISK_SLOW,
  /** Writes to the disk of a node do not return. */
  DISK_STALLED,
  /** A node does not know yet whether its disk holds its latest data. */
  DISK_UNVERIFIED,
  /** The messages or tasks of committed transactions wait for their topic or queue. */
  EFFECTS_WAITING,
  /** The handlers of durable entities take seconds. */
  ENTITY_BLOCKED,
  /** An entity retries a step that keeps failing. */
  ENTITY_STUCK,
  /** The event loop of a node was blocked. */
  EVENT_LOOP_BLOCKED,
  /** A handler has work, but finishes none of it. */
  HANDLER_STALLED,
  /** The ring does not let a node host a service or a type of entity. */
  HOST_REFUSED,

  /** A secondary index does not have all records of its map yet. */
  INDEX_BUILDING,
  /** No responding node stores a range of keys. */
  KEYS_WITHOUT_NODE,
  /** An unfinished transaction locks a key. */
  KEY_LOCKED,
  /** The collections that a node leads need most of their memory. */
  LEADER_MEMORY_LOW,
  /** A new leader waits for earlier leases to end. */
  LEASES_RECOVERING,
  /** The log of a node is blocked, or has dropped lines. */
  LOG_BLOCKED,
  /** A list of members may be incomplete. */
  MEMBER_LIST_PARTIAL,
  /** A node without a data directory rejects writes, because its memory is full. */
  MEMORY_FULL,
  /** A node without a data directory has used most of its memory. */
  MEMORY_LOW,
  /** The nodes run different versions. */
  MIXED_VERSIONS,
  /** A member is dead, or does not respond. */
  NODE_DOWN,
  /** A member joins or leaves. */
  NODE_IN_TRANSITION,
  /** A node has stopped, or its event loop does not respond. */
  NODE_NOT_LIVE,
  /** A node does not hold its data yet. */
  NODE_STARTING,
  /** A node cannot be reached at its advertised address. */
  NODE_UNREACHABLE,
  /** A node is not part of a ring. */
  NOT_IN_RING,

  /** Calls, timers or messages wait for a service or a type of entity that has no host. */
  NO_HOST,
  /** A node has met a node of another ring. */
  OTHER_RING,
  /** A node reaches none of the peers that it remembers. */
  PEERS_UNREACHABLE,
  /** A recovery may have lost acknowledged writes. */
  POSSIBLE_LOSS,
  /** Replicas are missing or catching up. */
  REPLICAS_CATCHING_UP,
  /** The ring is closed until a restore is finished. */
  RESTORE_UNFINISHED,
  /** The file of revocations is unusable. */
  REVOCATION_FILE,
  /** A node trusts more than one ring key. */
  RING_KEY_ROTATION,
  /** Sagas wait for an operator. */
  SAGA_STUCK,
  /** A member may found a second ring when it restarts. */
  SECOND_RING_RISK,
  /** Nodes without a certificate can join. */
  SECURITY_MODE,
  /** A seed refuses a node, for example because of a certificate or a clock. */
  SEED_REFUSES,
  /** Members have different values of a setting that must agree. */
  SETTINGS_DIFFER,
  /** All nodes are in one zone. */
  SINGLE_ZONE,
  /** The storage of a node has failed. */
  STORAGE_FAILED,
  /** A queue has dead tasks. */
  TASKS_DEAD,
  /** A queue has due tasks, but no workers. */
  TASKS_WITHOUT_WORKERS,
  /** The access token of a client needs attention. */
  TOKEN_FILE,
  /** A token has taken most of its share of a limit. */
  TOKEN_NEAR_SHARE,
  /** Keys have fewer replicas than they need. */
  TOO_FEW_REPLICAS,
  /** The backlog of a topic has half of its quota, or a consumer is a day behind. */
  TOPIC_BACKLOG,
  /** The nodes lead very different shares of the keys. */
  UNEVEN_SHARES,
  /** The processes that run a task or message keep ending. */
  WORK_LOSES_PROCESSES,
  /** One zone holds too many replicas of some keys. */
  ZONE_CRITICAL,
  ;

  /** Returns the stable code, such as {@code node-down}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the line of this kind that consists of a text and the code. */
  public String tag(String text) {
    return text + " [" + code() + "]";
  }

  /** Returns the kind of a line; empty if the line has no code that this version knows. */
  public static Optional<Finding> of(String line) {
    return Arrays.stream(values()).filter(each -> line.endsWith(each.tag(""))).findFirst();
  }
}
