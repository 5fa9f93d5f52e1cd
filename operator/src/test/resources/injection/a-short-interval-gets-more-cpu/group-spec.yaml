heartbeat: {intervalMillis: 100, misses: 4}
