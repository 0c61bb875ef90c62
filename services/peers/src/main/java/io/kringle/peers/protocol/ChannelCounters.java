package io.kringle.peers.protocol;

/** Counts the events of all outgoing channels of a node. */
final class ChannelCounters {
  long sent;
  long resent;
  long failed;
}
