# shellcheck shell=bash
# Requests and ports for the clusters of train and measure, which define fail() to report errors.

ask() { curl -fsS --max-time 10 "$@"; }
send() { ask -X "$1" -H 'Content-Type: application/json' "$2" -d "$3"; }

# within SECONDS COMMAND...: repeats the command until it succeeds. Allows three times as long, because the machine may
# be busy.
within() {
  local deadline=$((SECONDS + 3 * $1))
  shift
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "did not succeed in time: $*"
    sleep 0.2
  done
}

is_free() { ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Sets base so that the ports of three nodes are free. A node uses six ports, ten apart; the nodes' ports are a hundred
# apart.
find_ports() {
  local try port
  for ((try = 0; try < 50; try++)); do
    base=$((20000 + RANDOM % 100 * 100))
    for ((port = base; port < base + 300; port += 10)); do is_free "$port" || continue 2; done
    return
  done
  fail "no free ports"
}
