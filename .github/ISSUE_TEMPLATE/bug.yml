name: Problem
description: The monitor does something wrong, or a message is wrong or unclear.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Vulnerabilities: see SECURITY.md. Known symptoms and their causes: docs/guide/troubleshooting.md.
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
      description: With the command or the page, and the exact message.
    validations: {required: true}
  - type: textarea
    id: version
    attributes:
      label: Versions
      description: Output of `etcd-monitor version`, and the version of etcd.
      render: text
    validations: {required: true}
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: Output of `etcd-monitor config show`. It hides secrets, but not host names.
      render: yaml
  - type: textarea
    id: log
    attributes:
      label: Log
      description: From a minute before the problem, if possible with `--log-level=debug`.
      render: text
