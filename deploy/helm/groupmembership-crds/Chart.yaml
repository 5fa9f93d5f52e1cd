apiVersion: v2
name: groupmembership-crds
description: The custom resources of groupmembership.io. They stay when the release is uninstalled.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.29.0-0"
