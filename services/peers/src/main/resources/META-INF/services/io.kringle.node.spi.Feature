io.kringle.peers.runtime.PeersFeature
