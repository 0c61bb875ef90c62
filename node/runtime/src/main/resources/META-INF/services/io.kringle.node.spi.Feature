io.kringle.node.MembersFeature
io.kringle.node.hosts.HostsFeature
io.kringle.node.gateways.GatewaysFeature
