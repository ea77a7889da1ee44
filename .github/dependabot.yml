version: 2
updates:
  - package-ecosystem: maven
    directory: /
    # These poms name old releases on purpose.
    exclude-paths: ["testing/third-party/**"]
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /testing/integration/src/test/node
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
