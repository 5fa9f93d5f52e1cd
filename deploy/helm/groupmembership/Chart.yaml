apiVersion: v2
name: groupmembership
description: The operator of group membership and the webhook that injects sidecars. Install the chart groupmembership-crds first.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.29.0-0"
