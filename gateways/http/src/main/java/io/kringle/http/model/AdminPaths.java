package io.kringle.http.model;

/** The URL paths of the administrative HTTP API, which the command line uses too. */
public final class AdminPaths {
  public static final String NODE = "/v1/ring";
  public static final String NODES = "/v1/ring/nodes";
  public static final String CLIENTS = "/v1/ring/clients";
  public static final String HOSTS = "/v1/ring/hosts";
  public static final String SLOW = "/v1/ring/slow";
  public static final String LOCATE = "/v1/locate/{key...:KEY}";
  public static final String LEAVE = "/v1/leave";
  public static final String MOVE = "/v1/moves/{node}";
  public static final String ARC_RECOVERY = "/v1/arcs/{arc}/recover";
  public static final String RING_RECOVERY = "/v1/ring/recover";
  public static final String GAP_RECOVERY = "/v1/gaps/recover";
  public static final String DISMISS_LOSS = "/v1/ring/dismiss-loss";
  public static final String COLLECTION = "/v1/collections/{id}";
  public static final String SET_ASIDE = "/v1/set-aside/{number}";
  public static final String BACKUP = "/v1/backup";
  public static final String RESTORE_BEGIN = "/v1/restore/begin";
  public static final String RESTORE_PAGES = "/v1/restore/pages";
  public static final String RESTORE_FINISH = "/v1/restore/finish";
  public static final String TOKENS = "/v1/tokens";
  public static final String TOKEN = TOKENS + "/{token}";
  public static final String LIVENESS = "/livez";
  public static final String HEALTH = "/healthz";

  private AdminPaths() {}
}
