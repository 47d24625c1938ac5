server.address: 127.0.0.1 # the API has no authentication
management.endpoints.web.exposure.include: health, metrics
---
spring.config.activate.on-profile: cluster
consenso:
  autopilot.members: a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003
  data: data/${consenso.id}
