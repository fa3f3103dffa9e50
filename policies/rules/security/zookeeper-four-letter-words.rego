package sluice.security

# METADATA
# title: ZooKeeper allows all four-letter commands
# description: |
#   Four-letter commands are unauthenticated. conf and envi expose the config, wchp and wchc
#   can overload a server, and crst and srst reset its statistics.
# custom:
#   rule: security/zookeeper-four-letter-words
#   severity: warning
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     The list of enabled four letter word commands is : [[ruok, wchp, dump, cons, stat, srvr, crst, mntr, conf]]
#   signs:
#     - 'The list of enabled four letter word commands is : [[...dump'
#   cause: |
#     4lw.commands.whitelist=* enables all of them. Since 3.5.3, only srvr is enabled by
#     default, because the others were used in attacks (CVE-2017-5637).
#   fix: |
#     List only the commands that your probes and exporters use, as in
#     4lw.commands.whitelist=srvr,ruok,mntr.
#   versions: ZooKeeper 3.4.10, 3.5.3 and later.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_4lw
findings contains {
	"rule": "security/zookeeper-four-letter-words",
	"fact": "four_letter_words",
	"message": sprintf("%s allows all four-letter commands without authentication", [input.container]),
} if {
	input.four_letter_words == "*"
}
