package io.kringle.entities.http;

/** The path templates of the routes of entities, which the command line uses too. */
public final class EntityPaths {
  public static final String TYPES = "/v1/entities";
  public static final String ENTITY = TYPES + "/{type:NAME}/{key...}";

  private EntityPaths() {}
}
