io.kringle.store.runtime.StoreFeature
