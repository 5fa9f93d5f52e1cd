module groupmembership

go 1.25
