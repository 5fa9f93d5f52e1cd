- op: add
  path: /spec/initContainers/0/readinessProbe
  value:
    failureThreshold: 2
    httpGet:
      path: /readyz
      port: 7118
    periodSeconds: 5
    timeoutSeconds: 2

