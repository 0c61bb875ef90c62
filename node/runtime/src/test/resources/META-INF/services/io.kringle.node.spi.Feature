io.kringle.node.StubFeature
