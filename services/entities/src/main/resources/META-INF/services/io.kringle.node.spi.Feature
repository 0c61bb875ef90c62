io.kringle.entities.runtime.EntitiesFeature
