# channel_name.yaml:4: alerts.channels[0].name: "shop team" is not a valid name; use 1 to 63 letters, digits, dots, dashes and underscores
alerts:
  channels:
    - {name: shop team, type: ntfy, topic: shop}
