io.kringle.blobs.runtime.BlobsFeature
