# What the chart needs on the Kubernetes of lab/check kubernetes.
image: {pullPolicy: Never}
# Five JVMs share the machine with Kubernetes. With -Xshare:on, a JVM that cannot use its class data archive fails.
javaOptions: -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:on
# Pods have no memory cgroup there.
resources:
  requests: {cpu: 100m, memory: null}
  limits: {cpu: 2, memory: null}
# There is no kube-proxy, so the service "kubernetes" leads nowhere.
env:
  - {name: KUBERNETES_SERVICE_HOST, value: 10.88.0.1}
  - {name: KUBERNETES_SERVICE_PORT, value: "25443"}
