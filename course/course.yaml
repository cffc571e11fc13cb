title: A gossip network
edition: 2025
