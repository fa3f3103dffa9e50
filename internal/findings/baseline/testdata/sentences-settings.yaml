identity: {ports: [9092, 9093], image: registry.example.com/sluice:v1}
