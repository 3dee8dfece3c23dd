version: 2

updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    # Each major update gets a pull request of its own.
    groups:
      packages:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # These versions need Node.js 22, and conclave supports Node.js 20.
      - { dependency-name: "@oclif/core", versions: [">=5"] }
      - { dependency-name: "@oclif/plugin-help", versions: [">=7"] }
      - { dependency-name: "@vitest/coverage-v8", versions: [">=5"] }
      - { dependency-name: conf, versions: [">=16"] }
      - { dependency-name: execa, versions: [">=10"] }
      - { dependency-name: ink, versions: [">=7"] }
      - { dependency-name: vitest, versions: [">=5"] }
      # This version depends on strip-json-comments 5.1, which needs Node.js 22.
      - { dependency-name: knip, versions: [">=6.56"] }
      # With newer types, the compiler would accept functions that Node.js 20 lacks.
      - { dependency-name: "@types/node", versions: [">=21"] }
      # The tests use version 5 of both clients from here, which speaks RESP2 by default, and version 6 from the folder below.
      - { dependency-name: ioredis, versions: [">=6"] }
      - { dependency-name: redis, versions: [">=6"] }

  - package-ecosystem: npm
    directory: /test/applications/programs
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      applications:
        patterns: ["*"]
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
