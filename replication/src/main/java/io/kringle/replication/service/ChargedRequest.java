package io.kringle.replication.service;

/**
 * A request that may take a part of a shared limit. A leader knows the token of a client from its
 * connection. For a caller over HTTP, the sending node finds the token by the request's target.
 */
public interface ChargedRequest {
  /** Names what the request changes as the path of its routes does, such as {@code queues/mail}. */
  String target();
}
