- op: add
  path: /spec/initContainers/0/readinessProbe
  value:
    failureThreshold: 2147483647
    httpGet:
      path: /readyz?wait=member
      port: 7118
    periodSeconds: 2
    timeoutSeconds: 30

