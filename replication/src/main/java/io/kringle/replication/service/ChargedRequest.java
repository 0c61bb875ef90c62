package io.kringle.replication.service;

import io.kringle.common.access.GatewayCallers;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.timing.NamedRequest;
import io.kringle.ring.Message;
import java.util.Optional;

/**
 * A request whose use of memory or space counts against its access token's share. A leader knows
 * the token of a client from its connection. For a caller over HTTP, the sending node finds the
 * token by the request's target.
 */
public interface ChargedRequest extends NamedRequest {

  /** Returns the target of any request, also of a write to a record or to a topic's ledger. */
  static Optional<String> targetOf(Message request) {
    return switch (request) {
      case ChargedRequest charged -> Optional.of(charged.target());
      case RecordMessage.WriteRequest write -> Optional.of(GatewayCallers.record(write.key()));
      case LedgerMessage.AddChunk chunk -> Optional.of(chunk.target());
      case LedgerMessage.Add add -> Optional.of(add.target());
      default -> Optional.empty();
    };
  }
}
