- op: add
  path: /spec/initContainers/1
  value:
    name: migrate
    image: shop/migrate:1
- op: add
  path: /spec/initContainers/2
  value:
    name: log-shipper
    image: shop/logs:1
    restartPolicy: Always

