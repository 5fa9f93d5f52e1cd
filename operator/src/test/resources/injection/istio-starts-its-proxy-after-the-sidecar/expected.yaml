- op: remove
  path: /spec/initContainers/0/startupProbe

