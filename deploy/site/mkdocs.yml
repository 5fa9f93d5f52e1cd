# The manual as a site, for Zensical. gm docs copies this file and the pages to target, and builds the site there.
site_name: Group membership
docs_dir: manual
site_dir: site
use_directory_urls: false

theme:
  # the site loads nothing from other hosts
  font: false
  features: [navigation.tabs, navigation.footer, search.highlight, content.code.copy]
extra_css: [manual.css]

markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # the same anchors as on GitHub
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Start:
      - Overview: README.md
      - docs/start.md
      - docs/kubernetes.md
      - docs/install.md
      - Comparison: docs/comparison.md
  - Concepts:
      - docs/concepts.md
      - docs/guarantees.md
      - docs/leading.md
      - docs/failure-detection.md
      - docs/glossary.md
  - Guides:
      - Unchanged programs:
          - docs/singleton-worker.md
          - docs/stopping.md
          - docs/cron.md
          - docs/balancers.md
          - docs/maintenance.md
          - docs/outages.md
      - Applications:
          - docs/elect-a-leader.md
          - docs/shards.md
          - docs/clients.md
          - docs/spring.md
          - docs/python.md
          - docs/go.md
          - docs/servers.md
      - Kubernetes:
          - docs/leader-only.md
          - docs/charts.md
          - docs/pods.md
          - docs/services.md
          - docs/pod-does-not-join.md
          - docs/outside-kubernetes.md
  - Operate:
      - docs/groups.md
      - docs/kubernetes-cluster.md
      - docs/scaling.md
      - docs/operations.md
      - docs/recovery.md
      - docs/backup.md
      - docs/monitoring.md
      - docs/alerts.md
      - docs/security.md
      - docs/certificates.md
      - docs/namespaces.md
      - docs/limits.md
      - docs/upgrades.md
      - docs/older-releases.md
      - CHANGELOG.md
      - SECURITY.md
  - Reference:
      - docs/cli.md
      - docs/reference/commands.md
      - docs/agent.md
      - docs/commands.md
      - docs/reference/agent-options.md
      - docs/reference/annotations.md
      - docs/reference/resources.md
      - docs/api.md
      - docs/reference/http.md
      - docs/reference/node-settings.md
      - docs/reference/operator-settings.md
      - docs/reference/metrics.md
      - The heartbeat protocol: docs/heartbeat.md
      - docs/benchmarks.md
  - Internals:
      - docs/internals/architecture.md
      - docs/internals/detection.md
      - docs/internals/bounds.md
      - docs/internals/ratis.md
      - docs/internals/testing.md
      - docs/internals/demonstrations.md
      - CONTRIBUTING.md
