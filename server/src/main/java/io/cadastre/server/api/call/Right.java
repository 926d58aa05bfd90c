package io.cadastre.server.api.call;

/** Who may use a service, once callers have to prove who they are. */
public enum Right {
  /** Also who proves nothing. */
  ANYBODY("it is open to everyone"),
  /** Any user or machine that has authenticated. */
  AUTHENTICATED("it requires an authenticated caller"),
  /** Each call says who calls, and permissions decide. */
  CALLER("it requires a user of this cluster"),
  OPERATOR("it requires an operator (cadastre.security.operators) or a superuser"),
  SUPERUSER("it requires a superuser (cadastre.security.superuser, .supergroup)"),
  /** Masters of other clusters that share stores, and superusers. */
  CLUSTER("it requires a master of this cluster or of a peer cluster, or a superuser"),
  /** Masters of this cluster, and superusers. */
  MASTER("it requires a master of this cluster or a superuser");

  private final String who;

  Right(String who) {
    this.who = who;
  }

  String who() {
    return who;
  }
}
