io.kringle.testing.example.CounterFeature
io.kringle.testing.example.TallyFeature
