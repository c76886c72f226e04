# channel_type.yaml:5: alerts.channels[0].type: "slak" is not a known type; use one of email, slack, pagerduty, webhook, alertmanager, teams, discord, telegram, opsgenie, mattermost, ntfy, exec
alerts:
  channels:
    - name: shop
      type: slak
      webhook_url: https://chat.example.com/s3cret
