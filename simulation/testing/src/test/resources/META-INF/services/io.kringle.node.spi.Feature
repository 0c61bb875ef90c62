io.kringle.testing.example.CounterFeature
