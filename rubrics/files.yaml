# For programs that share files by msgpack datagrams. Hearsay's extensions are not demanded: transfers in
# blocks or from several providers, retransmission, and protection against floods.
title: Sharing files by datagram
items:
  - id: answers-ping
    item: It answers a ping
    points: 10
    shown-by: [files/questions/pings-answered]
  - id: lists-peers
    item: It names the peers that it knows, and leaves out the one that asks
    points: 15
    shown-by: [files/questions/peers-listed]
  - id: answers-search
    item: Where it has a file that is searched for, it says so
    points: 15
    shown-by: [files/questions/holder-found]
  - id: forwards-search
    item: Where it has not, it asks others and passes their answer back
    points: 20
    shown-by: [files/search/holder-found]
  - id: search-ends
    item: A search that is passed on comes to each node once, and so it ends
    points: 10
    shown-by: [files/search/searches-passed-on, files/search/searches-pass-once]
  - id: sends-file
    item: Whoever asks for a file gets it, whole and unchanged
    points: 20
    shown-by: [files/small-file/file-arrives]
  - id: only-shared-files
    item: Nobody gets what lies outside the shared folder
    points: 5
    shown-by: [files/outside/only-shared-files-given]
  - id: keeps-running
    item: It keeps running, whatever file is asked for
    points: 5
    shown-by: [files/outside/keeps-running]
advice:
  - id: empty-file
    item: A file that is empty comes as well
    shown-by: [files/small-file/empty-file]
  - id: fetches-file
    item: A person at one node can fetch a file that another has
    shown-by: [files/fetch/file-arrives]
