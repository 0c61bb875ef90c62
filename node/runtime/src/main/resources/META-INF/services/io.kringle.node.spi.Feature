io.kringle.node.MembersFeature
