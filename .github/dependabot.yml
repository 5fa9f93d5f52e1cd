# This configuration has not run on GitHub. deploy/images/update-pins updates the Java runtime and Debian's libraries.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
  - package-ecosystem: pip
    directories: [/tests/libraries, /deploy/site]
    schedule: {interval: monthly}
    groups:
      tools: {patterns: ["*"]}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
