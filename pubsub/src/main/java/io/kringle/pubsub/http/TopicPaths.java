package io.kringle.pubsub.http;

/** The URL paths of the HTTP API of topics, which the command line uses too. */
public final class TopicPaths {
  public static final String TOPICS = "/v1/topics";
  public static final String TOPIC = TOPICS + "/{topic:TOPIC}";
  public static final String STATUS = TOPIC + "/status";
  public static final String BATCH = TOPIC + "/batch";
  public static final String ANYCAST = TOPIC + "/anycast";
  public static final String RETENTION = TOPIC + "/retention";
  public static final String SEEK = TOPIC + "/seek";
  public static final String DURABLE = TOPIC + "/durable/{name...}";
  public static final String GROUP = TOPIC + "/groups/{group}";
  public static final String DEAD_LETTERS = GROUP + "/dead-letters";
  public static final String BROADCAST = "/v1/broadcast";

  private TopicPaths() {}
}
