kringle:
  client: true
  seeds: [127.0.0.1:7400]
  cache:
    caches:
      prices:
        time-to-live: 1h
        max-size: 50MB

spring:
  application.name: shop
  security.user.name: ada
  session.timeout: 1h

server:
  address: 127.0.0.1

management:
  endpoints.web.exposure.include: health, metrics
  endpoint.health.show-details: always
