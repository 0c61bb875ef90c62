io.kringle.sagas.runtime.SagasFeature
