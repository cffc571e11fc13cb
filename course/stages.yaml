# The stages of the course, in their order. A course file refers to them by their ids.
- id: seed-listens
  title: The seed listens
  points: 2
  about: The grader connects to your seed's port. The starter passes this stage.
- id: seed-lists
  title: The seed keeps a Peer List
  points: 8
  about: 100 peers register. Some register again, and some close their connections (A2).
- id: seed-removes
  title: The seed removes a reported peer
  points: 6
  about: Peers die and are reported in each form, some twice. One is unknown, and one comes back (A12).
- id: registers
  title: A peer registers with a majority
  points: 7
  about: Your peer starts with an odd and with an even number of seeds (A1, A3).
- id: connects
  title: A peer connects to listed peers
  points: 7
  about: The seeds send different lists, equal lists and long lists (A4, A5).
- id: accepts
  title: A peer accepts, and handles refusals
  points: 6
  about: Eight peers connect to yours. Then the listed peers refuse or are down (A5).
- id: generates
  title: A peer generates ten messages
  points: 7
  about: Your peer starts once with two neighbors, and twice alone (A7).
- id: forwards
  title: A peer forwards to all but the sender
  points: 9
  about: Eight neighbors send gossip in each form (A8).
- id: duplicates
  title: A peer forwards a message only once
  points: 7
  about: Neighbors repeat messages, send similar ones and over 2,000 others, and return your peer's own (A8, A9).
- id: framing
  title: Split, glued and unknown lines
  points: 5
  about: Your seed and your peer get lines in pieces, several at once, and unknown ones, while other nodes connect ("Messages").
- id: liveness
  title: A peer asks for and answers liveness
  points: 6
  about: Neighbors and many strangers send requests, and eight neighbors wait for yours (A10).
- id: three-misses
  title: A peer reports after three misses
  points: 8
  about: One neighbor freezes, one talks without replying, and two reply after every two misses (A11).
- id: closed-links
  title: A closed connection counts as misses
  points: 4
  about: Neighbors are killed or end their links with a refusal, and one comes back (A5, A11).
- id: seeds-down
  title: A peer copes with seeds that are down
  points: 4
  about: A minority of the seeds is down, and then a majority. Seeds come up late, and a connected one dies (A3, A11).
- id: random-choice
  title: A peer draws seeds and peers at random
  points: 4
  about: Your peer starts several times with a list of 60 peers, which refuse it so that it draws again (A3, A5, A6).
- id: logs
  title: Both programs write their logs
  points: 5
  about: The grader causes each event of the table "Logs", and reads the file and the screen (A13, A14).
- id: seeds-vote
  title: The seeds vote
  points: 12
  edition: 2026
  about: Other seeds ask for your seed's vote, and give it a narrow majority or just miss one (A16).
- id: peers-check
  title: A peer asks others before it reports
  points: 8
  edition: 2026
  about: A neighbor asks your peer to check suspects, and vouches once for a silent peer (A16).
- id: whole-network
  title: A whole network survives a death
  points: 5
  about: Your own seeds and peers form a network. A peer is killed, and a new one joins. Some connections are quiet for ten seconds (A8, A9, A11, A12).
