# shellcheck shell=sh disable=SC2046,SC2086
# Ends the processes of a command if its agent can't. They are found as in ProcessSearch.
#
# Arguments: the command's mark, and the longest time from SIGTERM to SIGKILL. All times are hundredths of a second, as
# in /proc/uptime. The input ends when the agent does. Before that, the agent writes lines:
#   pid PID          the command has started
#   until TERM KILL  when to send these signals, unless another line says otherwise
#   kill KILL        the agent sends SIGTERM itself
#   over             nothing is left to do
# The output has a dot for each line, and an exclamation mark when a time has come.
trap '' HUP INT QUIT TERM TSTP TTOU PIPE
mark=$1 grace=$2 command='' timer='' kill_at='' signal=TERM

clock() {
  if read -r now _ </proc/uptime; then now=${now%.*}${now#*.}; else now=$(date +%s)00; fi
}

# In steps, because sleep does not count a suspension, and so that no sleep outlives this shell for long.
wait_until() {
  while clock && [ "$now" -lt "$1" ]; do
    rest=$(($1 - now))
    if [ "$rest" -lt 100 ]; then sleep "0.$((rest / 10))$((rest % 10))"; else sleep 1; fi
  done
}

# Starts no process if it can, because that is slow on a machine that is overloaded.
below() {
  for list in "/proc/$1"/task/*/children; do
    children=''
    if [ -e "$list" ]; then read -r children <"$list"; else children=$(pgrep -P "$1"); fi
    for child in $children; do
      echo "$child"
      below "$child"
    done
  done
}

marked() {
  grep -l -e "$mark" /proc/[0-9]*/"$1" | cut -d / -f 3
}

all() {
  for process in "$@" $(marked limits) $(marked environ); do
    echo "$process"
    below "$process"
  done | sort -u
}

kill_marked() {
  # killed processes may just have started others
  for _ in 1 2 3 4 5 6 7 8; do
    found=$(marked limits)
    [ -n "$found" ] || break
    kill -KILL $found
  done
}

end() {
  # by itself, because the search below can be slow, and even block at the environment of a process that hangs
  (wait_until "$1"; kill_marked) &
  killer=$!
  left=$(all $command)
  kill -s "$signal" $left
  while [ -n "$left" ] && clock && [ "$now" -lt "$1" ]; do
    wait_until $((now + 10 < $1 ? now + 10 : $1))
    alive=''
    for process in $left; do
      if kill -0 "$process"; then alive="$alive $process"; fi
    done
    left=$alive
  done
  kill -KILL $left
  kill -KILL $(all)
  kill_marked
  kill -KILL "$killer"
}

cancel() {
  if [ -n "$timer" ]; then
    kill -KILL "$timer"
    wait "$timer"
  fi
  timer=''
}

while read -r word first second; do
  printf .
  case $word in
    pid) command=$first ;;
    until)
      cancel
      kill_at=$second
      (wait_until "$first"; printf '!'; end "$kill_at") &
      timer=$!
      ;;
    kill)
      cancel
      kill_at=$first signal=0
      (wait_until "$kill_at"; end "$kill_at") &
      timer=$!
      ;;
    over)
      cancel
      exit
      ;;
  esac
done

# the agent may have been killed while it started the command
[ -n "$command" ] || sleep 1
cancel
clock
if [ -z "$kill_at" ] || [ "$kill_at" -gt $((now + grace)) ]; then kill_at=$((now + grace)); fi
end "$kill_at"
