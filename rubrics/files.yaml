# For programs that share files with msgpack datagrams over UDP. The rubric does not require
# Hearsay's extensions: transfers in blocks or from several providers, retransmission, and
# protection against floods.
title: Sharing files by datagram
items:
  - id: answers-ping
    item: A node answers a ping with a pong
    formerly: [It answers a ping]
    points: 10
    shown-by: [files/questions/pings-answered]
  - id: lists-peers
    item: A node answers getpeerlist with the peers that it knows, except the requester
    formerly: ["It names the peers that it knows, and leaves out the one that asks"]
    points: 15
    shown-by: [files/questions/peers-listed]
  - id: answers-search
    item: A node answers a search for a file that it has
    formerly: ["Where it has a file that is searched for, it says so"]
    points: 15
    shown-by: [files/questions/holder-found]
  - id: forwards-search
    item: A node forwards a search for a file that it does not have, and returns the result
    formerly: ["Where it has not, it asks others and passes their answer back"]
    points: 20
    shown-by: [files/search/holder-found]
  - id: search-ends
    item: A forwarded search reaches each node only once, so the search ends
    formerly: ["A search that is passed on comes to each node once, and so it ends"]
    points: 10
    shown-by: [files/search/searches-passed-on, files/search/searches-pass-once]
  - id: sends-file
    item: A node answers getfile with the complete and unchanged file
    formerly: ["Whoever asks for a file gets it, whole and unchanged"]
    points: 20
    shown-by: [files/small-file/file-arrives]
  - id: only-shared-files
    item: A node never sends a file from outside its shared folder
    formerly: [Nobody gets what lies outside the shared folder]
    points: 5
    shown-by: [files/outside/only-shared-files-given]
  - id: keeps-running
    item: A node keeps running after a request for a missing or forbidden file
    formerly: ["It keeps running, whatever file is asked for"]
    points: 5
    shown-by: [files/outside/keeps-running]
advice:
  - id: empty-file
    item: A node can send an empty file
    formerly: [A file that is empty comes as well]
    shown-by: [files/small-file/empty-file]
  - id: fetches-file
    item: A user at one node can fetch a file from another node
    formerly: [A person at one node can fetch a file that another has]
    shown-by: [files/fetch/file-arrives]
