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
      - Getting started: docs/start.md
      - How it works: docs/concepts.md
      - On Kubernetes: docs/kubernetes.md
      - Run only on the leader: docs/leader-only.md
      - Guarantees: docs/guarantees.md
      - All pages: docs/index.md
  - Run pods:
      - Pods: docs/pods.md
      - Trials and previews: docs/trials.md
      - Make a chart highly available: docs/charts.md
      - Services: docs/services.md
      - Service meshes: docs/meshes.md
      - Members outside Kubernetes: docs/outside-kubernetes.md
      - My pod does not join: docs/pod-does-not-join.md
  - Run on machines:
      - Install a release: docs/install.md
      - Run a worker in one place: docs/singleton-worker.md
      - Run a command: docs/commands.md
      - Stop options: docs/stopping.md
      - A Redis pair: docs/redis.md
      - Cron jobs: docs/cron.md
      - Load balancers: docs/balancers.md
      - Maintain a machine: docs/maintenance.md
  - Write code:
      - Elect a leader: docs/elect-a-leader.md
      - Shards: docs/shards.md
      - Keys: docs/keys.md
      - Java: docs/clients.md
      - Spring Boot: docs/spring.md
      - Python: docs/python.md
      - Go: docs/go.md
      - Web servers: docs/servers.md
  - Manage groups:
      - Inspect and watch: docs/groups.md
      - Move the lead: docs/leading.md
      - Failure detection and default times: docs/failure-detection.md
      - Work through an outage: docs/outages.md
  - Operate:
      - A checklist for production: docs/production.md
      - Install the operator: docs/install-operator.md
      - A cluster on Kubernetes: docs/kubernetes-cluster.md
      - Scaling: docs/scaling.md
      - A cluster on machines: docs/operations.md
      - Limits and sizing: docs/limits.md
      - Monitoring and logs: docs/monitoring.md
      - Alerts: docs/alerts.md
      - Backup: docs/backup.md
      - Recovery: docs/recovery.md
      - Upgrades and rollbacks: docs/upgrades.md
      - Older releases: docs/older-releases.md
  - Secure:
      - Security: docs/security.md
      - Certificates: docs/certificates.md
      - Namespaces: docs/namespaces.md
      - Vulnerabilities: SECURITY.md
  - Look up:
      - Glossary: docs/glossary.md
      - Conventions of gm: docs/cli.md
      - Commands of gm: docs/reference/commands.md
      - The agent: docs/agent.md
      - Agent options: docs/reference/agent-options.md
      - Annotations: docs/reference/annotations.md
      - Custom resources: docs/reference/resources.md
      - Reasons of conditions and events: docs/reference/reasons.md
      - The HTTP API: docs/api.md
      - HTTP operations: docs/reference/http.md
      - GM node settings: docs/reference/node-settings.md
      - Operator settings: docs/reference/operator-settings.md
      - Metrics: docs/reference/metrics.md
      - Times and bounds: docs/reference/timing.md
      - Permissions: docs/reference/permissions.md
      - The heartbeat protocol: docs/heartbeat.md
      - Changelog: CHANGELOG.md
  - Evaluate:
      - Comparison: docs/comparison.md
      - Benchmarks: docs/benchmarks.md
  - Internals:
      - Architecture: docs/internals/architecture.md
      - Detection: docs/internals/detection.md
      - Bounds: docs/internals/bounds.md
      - Ratis: docs/internals/ratis.md
      - Testing: docs/internals/testing.md
      - Demonstrations: docs/internals/demonstrations.md
      - Contributing: CONTRIBUTING.md
