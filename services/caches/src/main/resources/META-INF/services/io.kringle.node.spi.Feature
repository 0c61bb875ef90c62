io.kringle.caches.runtime.CachesFeature
