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
      # With newer types, the compiler would accept functions that Node.js 26 lacks.
      - { dependency-name: "@types/node", versions: [">=27"] }
      # CONTRIBUTING.md says what later versions lack.
      - { dependency-name: wasmoon-lua5.1 }
      # The tests also use version 5 of both clients, which speaks RESP2 by default.
      - { dependency-name: ioredis-5, versions: [">=6"] }
      - { dependency-name: redis-5, versions: [">=6"] }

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
