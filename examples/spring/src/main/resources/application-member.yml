# Like the profile "cluster", but with fixed members in place of the autopilot.
consenso:
  members: a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003
  data: data/${consenso.id}
