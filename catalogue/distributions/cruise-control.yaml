# Cruise Control started by its upstream scripts.
#
# It is not configured by environment variables. It reads the file given as its first argument.
#
# Source: kafka-cruise-control-start.sh in linkedin/cruise-control.
name: cruise-control
title: Cruise Control started by its upstream scripts
product: cruise-control
reference: https://github.com/linkedin/cruise-control

generic: true
starts:
  - {program: kafka-cruise-control-start.sh, anywhere: true}
  - {class: com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain, anywhere: true}

ports:
  rest: 9090
serviceLinks: ignored
