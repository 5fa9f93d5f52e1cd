"""The application of the scenarios, in Python. Probe.java describes its arguments, commands and output."""

import sys
import threading
import uuid

import groupmembership

kind, manner, max_shards, group = sys.argv[1:5]
fake = groupmembership.FakeAgent()
agent = fake if group == "fake" else None
released = threading.Semaphore(0)
printing = threading.Lock()


def say(*words: object) -> None:
    with printing:
        print(*words, flush=True)


def work(term: groupmembership.Term) -> None:
    say("start", term.shard, term.token)
    if manner == "crashing":
        raise RuntimeError("the work has crashed")
    term.sleep()
    say("stopping", term.shard)
    if manner == "failing":
        raise RuntimeError("the work can't be stopped")
    if manner == "held":
        released.acquire()
    say("stopped", term.shard)


holder: groupmembership.Lease | groupmembership.Shards
if kind == "shards":
    holder = groupmembership.Shards(work, max_shards=int(max_shards), agent=agent)
else:
    job = {"job": "report", "lead": f"own-{uuid.uuid4()}"}.get(kind)
    holder = groupmembership.Lease(None if kind == "token" else work, job=job, agent=agent)


def close() -> None:
    try:
        holder.close()
        say("closed")
    except TimeoutError as error:
        say("closed:", error)


def view() -> str:
    try:
        return text(groupmembership.view())
    except groupmembership.AgentError as error:
        return f"error: {error}"


def watch() -> None:
    for view in groupmembership.watch():
        say("view", text(view))


def text(view: groupmembership.View) -> str:
    members = (
        f" {one.id},{one.address},{one.incarnation},{one.drained:d},{one.ready:d},{one.metadata.get('zone', '')}"
        for one in view.members
    )
    return f"{view.namespace}/{view.group} {view.number} {view.leader or '-'}{''.join(members)}"


say("ready")
for line in sys.stdin.buffer:
    command, _, argument = line.decode().rstrip("\n").partition(" ")
    if command == "release":
        released.release()
    elif command == "close":
        threading.Thread(target=close).start()
    elif command == "view":
        say("=", view())
    elif command == "serving":
        say("=", *(one.id for one in groupmembership.view().members if one.serves))
    elif command == "watch":
        threading.Thread(target=watch, daemon=True).start()
    elif command == "give":
        say("=", fake.give_shard(0) if kind == "shards" else fake.give_lead())
    elif command == "take":
        fake.take_shard(0)
        fake.take_lead()
        say("=", 0)
    elif isinstance(holder, groupmembership.Lease):
        if command == "resign":
            holder.resign()
        say("=", holder.token() or 0)
    elif command == "key":
        say("=", holder.token_of(argument) or 0)
    elif command == "hash":
        count, _, key = argument.partition(" ")
        say("=", groupmembership.shard_of(key, int(count)))
    else:
        say("=", holder.token(int(argument)) or 0)
