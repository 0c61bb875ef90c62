io.kringle.node.MembersFeature
io.kringle.node.hosts.HostsFeature
