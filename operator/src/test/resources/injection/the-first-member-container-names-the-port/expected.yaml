- op: replace
  path: /metadata/annotations/groupmembership.io~1containers
  value: "worker, app"
- op: replace
  path: /spec/containers/0/name
  value: proxy
- op: replace
  path: /spec/containers/0/image
  value: shop/proxy:1
- op: replace
  path: /spec/containers/0/ports/0/containerPort
  value: 15001
- op: add
  path: /spec/containers/1
  value:
    name: app
    image: shop/app:1
    ports:
    - containerPort: 8081
    - containerPort: 8082
- op: add
  path: /spec/containers/2
  value:
    name: worker
    image: shop/worker:1
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):8081

