# slack_without_url.yaml:3: alerts.slack.webhook_url: is required when the channel is enabled
alerts:
  slack: {enabled: true}
