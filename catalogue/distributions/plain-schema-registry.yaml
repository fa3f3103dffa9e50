# Confluent's Schema Registry started by its upstream script, in an image named after it.
#
# No variable sets a property. It reads the file given as its first argument.
#
# Source: bin/schema-registry-start in confluentinc/schema-registry.
name: plain-schema-registry
title: Schema Registry started by its upstream scripts
product: schema-registry
reference: https://docs.confluent.io/platform/current/schema-registry/index.html

images:
  - repository: "*schema-registry*"

starts:
  - {program: schema-registry-start}

ports:
  rest: 8081
serviceLinks: ignored
