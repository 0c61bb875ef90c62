io.kringle.calls.runtime.CallsFeature
