io.kringle.leases.runtime.LeasesFeature
