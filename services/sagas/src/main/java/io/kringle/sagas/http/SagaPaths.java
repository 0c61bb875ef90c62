package io.kringle.sagas.http;

/** The URL paths of the HTTP API of sagas, which the command line uses too. */
public final class SagaPaths {
  public static final String NAMES = "/v1/sagas";
  public static final String SAGAS = NAMES + "/{saga:NAME}";
  public static final String SAGA = SAGAS + "/{id}";
  public static final String RETRY = SAGA + "/retry";
  public static final String SKIP = SAGA + "/skip";

  private SagaPaths() {}
}
