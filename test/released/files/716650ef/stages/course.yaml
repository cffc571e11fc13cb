version: 1
title: Networks, first assignment
edition: 2025
points: { forwards: 10, seed-listens: 3 }
hidden: [framing, emoji]
rng: 4711
stages:
  - { id: emoji, file: emoji.mjs, points: 2, title: A peer forwards emoji, about: A text has a smiley. }
items:
  - { id: answer, points: 10, title: Written question, about: Answer A15 in ANSWER.md. }
handout: |
  **Due on 1 March.**
