jobs.keep: 7d
consenso.replica.version: 3
consenso.replica.command-bytes-max: 256KB # a job has the texts of three commands, and an event may have 1 MiB
consenso.coordination.enabled: false
server.address: 127.0.0.1 # the API has no authentication
spring.http.clients: {imperative.factory: jdk, connect-timeout: 5s, read-timeout: 5s, redirects: dont-follow}
spring.lifecycle.timeout-per-shutdown-phase: 3s # an open event stream delays a shutdown for this long
management.endpoints.web.exposure.include: health, metrics
---
spring.config.activate.on-profile: member
consenso:
  members: a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003
  data: data/${consenso.id}
  serves-clients: true
---
spring.config.activate.on-profile: archive # instead of "member"; a restored group needs the autopilot
consenso:
  autopilot.members: a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003
  data: data/${consenso.id}
  serves-clients: true
  archive.location: archive
