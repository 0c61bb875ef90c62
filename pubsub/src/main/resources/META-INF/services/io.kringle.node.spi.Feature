io.kringle.pubsub.runtime.TopicsFeature
