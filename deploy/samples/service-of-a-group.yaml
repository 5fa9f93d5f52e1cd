# A Service whose endpoints are the members of the group payments, and one whose only endpoint is the leader. Create
# such Services without a selector: if you remove one later, Kubernetes keeps the old endpoints.
apiVersion: v1
kind: Service
metadata:
  name: payments
spec:
  ports:
    - {name: http, port: 80, targetPort: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: payments-leader
spec:
  ports:
    - {name: http, port: 80, targetPort: 8080}
---
# The operator creates a Group when the first member joins. Create it yourself to specify more.
apiVersion: groupmembership.io/v1alpha1
kind: Group
metadata:
  name: payments
spec:
  clusterRef: {name: demo}
  service: payments
  leaderService: payments-leader
