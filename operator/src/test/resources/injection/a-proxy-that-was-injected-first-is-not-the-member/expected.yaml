- op: add
  path: /spec/containers/0
  value:
    name: linkerd-proxy
    image: linkerd/proxy
    ports:
    - containerPort: 4143

