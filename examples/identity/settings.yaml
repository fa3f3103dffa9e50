# Settings for the CLI's --settings flag. They match the webhook's settings in values.yaml.
identity:
  ports: [9092, 9093, 9094]
  # The image that provides the broker plugin. The webhook uses its own.
  image: registry.example.com/sluice:VERSION
