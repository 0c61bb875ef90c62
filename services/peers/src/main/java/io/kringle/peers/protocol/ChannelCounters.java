package io.kringle.peers.protocol;

/** Counts the events of a node's outgoing peer-to-peer message channels, for its metrics. */
final class ChannelCounters {
  long sent;
  long resent;
  long failed;
}
