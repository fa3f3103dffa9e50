"""Writes records with kafka-python. The arguments are the bootstrap address and the Kafka version to
assume. The input and output are those of OldProducer.java."""

import base64
import sys

import kafka


def decode(field):
    return None if field == "-" else base64.b64decode(field[1:])


def report(sent):
    for each in sent:
        try:
            print(each.get(timeout=120).offset)
        except kafka.errors.KafkaError as error:
            print(type(error).__name__)
    sent.clear()


def main(bootstrap, version):
    producers, sent = [], []
    for line in sys.stdin:
        fields = line.split()
        if fields[0] == "producer":
            report(sent)
            producers.append(kafka.KafkaProducer(
                bootstrap_servers=bootstrap,
                api_version=tuple(int(part) for part in version.split(".")),
                compression_type=None if fields[1] == "none" else fields[1],
                acks=fields[2] if fields[2] == "all" else int(fields[2]),
                linger_ms=20,
            ))
        else:
            topic, partition, timestamp, key, value = fields
            sent.append(producers[-1].send(topic, partition=int(partition), timestamp_ms=int(timestamp), key=decode(key), value=decode(value)))
    report(sent)
    for producer in producers:
        producer.close()


main(*sys.argv[1:])
