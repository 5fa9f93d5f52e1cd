leaderService: payments-leader
