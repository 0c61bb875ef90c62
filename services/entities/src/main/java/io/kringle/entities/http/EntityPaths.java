package io.kringle.entities.http;

/** The URL paths of the HTTP API of entities, which the command line uses too. */
public final class EntityPaths {
  public static final String TYPES = "/v1/entities";
  public static final String ENTITY = TYPES + "/{type:NAME}/{key...}";
  public static final String TIMER = "/v1/entity-timers/{type:NAME}/{key...}";
  public static final String MESSAGE = "/v1/entity-messages/{type:NAME}/{key...}";
  public static final String PURGE_TYPE = "/v1/entity-types/{type:NAME}/purge";

  public static final String COMMANDS = "/v1/entity-types/{type:NAME}/commands";

  private EntityPaths() {}
}
