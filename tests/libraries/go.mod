module probe

go 1.25

require groupmembership v0.0.0

replace groupmembership => ../../libs/go
