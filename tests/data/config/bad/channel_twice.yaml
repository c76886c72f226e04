# channel_twice.yaml:6: alerts.channels[1].name: "shop" is also the name of alerts.channels[0]
alerts:
  channels:
    - {name: shop, type: ntfy, topic: shop}
    - type: pagerduty
      name: shop
      routing_key: s3cret
