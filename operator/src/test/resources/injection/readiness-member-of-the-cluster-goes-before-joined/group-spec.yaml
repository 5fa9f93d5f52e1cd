service: payments
