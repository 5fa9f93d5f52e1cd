package io.groupmembership.sidecar;

import java.util.Optional;

/**
 * The command-line flags. The help text is their only declaration: it gives each one's value and environment variable.
 */
final class Flags {
    static final String HELP = """
        Usage: gm join GROUP [--id ID] [options] [-- COMMAND [ARGUMENT...]]

        Joins a group, and stays in it until this process ends. With a COMMAND: starts it once the
        membership is confirmed, passes signals on to it, leaves when it ends, and returns its exit
        code. With --while-leader, the COMMAND runs on one member at a time. Arguments
        override environment variables.

        Examples:
          gm join payments --id worker-1 -- ./worker
          gm join jobs --while-leader --check http://127.0.0.1:8080/health -- ./scheduler
          gm join crawlers --per-shard -- ./crawl
          gm join backup --while-leader --or-skip -- ./backup
          gm join web --heartbeat tcp --address 10.0.0.7:80

        Options:
          --group GROUP                 the same as the argument GROUP                 GM_GROUP
          --id ID                       the member's name (default: the host name,     GM_MEMBER_ID
                                        which only one process per host can use; with
                                        tcp or http, the address, as HOST-PORT)
          --address HOST:PORT           the application's address                      GM_ADDRESS
                                        (default: the heartbeat address)
          --heartbeat udp|tcp|http      who answers heartbeats. udp: this agent. tcp,  GM_HEARTBEAT
                                        http: the application, by accepting a
                                        connection or answering a GET; without a
                                        COMMAND, no agent keeps running (default: udp)
          --heartbeat-address HOST:PORT[/PATH]                                         GM_HEARTBEAT_ADDRESS
                                        where nodes send heartbeats (default: for udp,
                                        a free port on the host of --address;
                                        otherwise --address itself)
          --heartbeat-listen HOST:PORT  where the agent listens for them, if that      GM_HEARTBEAT_LISTEN
                                        differs, as behind NAT. HOST may be 0.0.0.0
          --keep                        for tcp and http without a COMMAND: readmit
                                        the member when it answers after a removal
          --metadata KEY=VALUE          published with the member; can be repeated     GM_METADATA (k=v,k=v)
          --priority N                  of the members that can lead, the one with     GM_PRIORITY
                                        the largest is next (-1000 to 1000; default: 0)
          --max-shards N                take at most N shards. With 1, a group of K    GM_MAX_SHARDS
                                        shards has K active members
          --listen HOST:PORT            serve the local API here: /v1/self, /v1/view,  GM_LISTEN
                                        /v1/watch, /v1/shards, and the paths of
                                        --probe-listen
          --no-listen                   don't serve it, even if GM_LISTEN is set
          --pass-through                pass the local API's reads of other groups,    GM_PASS_THROUGH (true)
                                        and requests for keys, on to the nodes with
                                        this agent's rights. Only on loopback
          --probe-listen HOST:PORT      serve only /healthz, /readyz, /serving and     GM_PROBE_LISTEN
                                        /leader here, for balancers and monitors
          --on-fence notify|signal|stop what to do when the member's lease runs out.   GM_ON_FENCE
                                        notify: print a line, and report it in
                                        /v1/self and /v1/watch. signal: also send the
                                        COMMAND SIGUSR1, and SIGCONT when it is a
                                        member again. stop: send SIGTERM, and SIGKILL
                                        10 s later, so the COMMAND may outlive the
                                        removal; --while-leader stops it in time
                                        (default: notify)
          --when-replaced exit|wait     what to do when another instance has replaced  GM_WHEN_REPLACED
                                        this member. wait: join again when the name is
                                        free, for agents that would be restarted anyway
                                        (default: exit)

        Only on the leader:
          --while-leader                start the COMMAND when the member gets the     GM_WHILE_LEADER (true)
                                        lead, with GM_FENCING_TOKEN. End all its
                                        processes before another member leads, and
                                        stand by again
          --standby-check URL|COMMAND   get the lead only while this passes, as for a  GM_STANDBY_CHECK
                                        replica that must have synced. It is like
                                        --check, but runs while the COMMAND does not
          --or-skip                     for cron: run the COMMAND once if this member
                                        leads at once, otherwise exit with 75
          --hold DURATION               with --or-skip: keep the lead at least this
                                        long, so that late machines skip the job too
                                        (default: 30s; 0s for none)
          --launcher-runs NAME[,NAME]   set by the webhook: which of check,
                                        standby-check and stop-command are commands
                                        that the launcher of a pod runs

        Once for each shard (see gm shards):
          --per-shard                   start the COMMAND for each shard of the member,
                                        256 at most, with GM_SHARD and GM_FENCING_TOKEN.
                                        End all its processes before the shard moves,
                                        within --stop-time. Restart it if it exits
          --move-failing                let other members take a shard whose COMMAND
                                        keeps failing

        How the COMMAND of a leader or of a shard is stopped:
          --stop-signal NAME            asks it to end (default: TERM)                 GM_STOP_SIGNAL
          --stop-target all|first       which processes get that signal. first: the    GM_STOP_TARGET
                                        others only after it has ended (default: all)
          --stop-time DURATION          between the signal and SIGKILL (default: 2s)   GM_STOP_TIME
          --stop-grace DURATION         a longer time for planned stops, such as a     GM_STOP_GRACE
                                        drain, while the lease is renewed. With --listen,
                                        the work of the libraries gets it too (default:
                                        30s, only for the COMMAND in a drain or a move)
          --stop-command COMMAND        a shell command that runs after each stop, to
                                        end work elsewhere. Required if the COMMAND
                                        starts a container

        Only while the application works:
          --check URL|COMMAND           the member is ready, and can lead, only while  GM_CHECK
                                        this passes: http:// or https:// with status
                                        2xx, tcp://HOST:PORT, or a shell command. With
                                        --while-leader, a failure stops the COMMAND
          --check-ca FILE               the CAs to trust for https:// (PEM)            GM_CHECK_CA
          --check-host NAME             for the Host header and the certificate        GM_CHECK_HOST
          --check-interval DURATION     (default: 1s)                                  GM_CHECK_INTERVAL
          --check-timeout DURATION      (default: 2s)                                  GM_CHECK_TIMEOUT
          --check-failures N            how many in a row count (default: 3)           GM_CHECK_FAILURES
          --check-start DURATION        until the first pass, failures count only      GM_CHECK_START
                                        after this time (default: 30s)

        Common options:
          --namespace NAMESPACE         (default: default)                             GM_NAMESPACE
          --server URL[,URL...]         the nodes: http://host:port, https://host:port GM_SERVER
                                        or host:port, which is TLS with a CA or a token.
                                        Behind a proxy, a path may follow the port
                                        (default: http://127.0.0.1:7701, 7702 and 7703)
          --ca FILE                     the CAs to trust for https:// nodes (PEM)      GM_CA
          --server-name NAME            the name in their certificates, if it is not   GM_SERVER_NAME
                                        the host of the URL
          --certificate FILE            this agent's client certificate, and its       GM_CERTIFICATE
          --key FILE                    private key (PEM); or                          GM_KEY
          --token-file FILE             a bearer token. All these files are reloaded   GM_TOKEN_FILE
                                        when they change
          -h, --help                    show this help

        An agent retries until a node answers. Without an agent, gm join gives up after 30 s.

        Exit codes: 0 left, 1 refused or gave up, 2 wrong arguments, 3 others ended the membership, or
        the COMMAND was stopped (--on-fence stop, --or-skip), 75 skipped, 127 the COMMAND could not be
        started; otherwise the exit code of the COMMAND.
        """;

    private static final int VARIABLE_COLUMN = 79;

    /** @param variable empty if it has none */
    record Flag(boolean takesValue, String variable) {}

    private Flags() {}

    static Optional<Flag> named(String name) {
        int start = HELP.indexOf("\n  " + name + " ") + 1;
        if (start == 0 || !name.startsWith("--") || name.contains(" ")) {
            return Optional.empty();
        }
        String line = HELP.substring(start, HELP.indexOf('\n', start));
        String variable = line.startsWith("GM_", VARIABLE_COLUMN)
                ? line.substring(VARIABLE_COLUMN).split(" ", 2)[0]
                : "";
        return Optional.of(new Flag(line.charAt(name.length() + 3) != ' ', variable));
    }

    static String variableOf(String name) {
        return named(name).map(Flag::variable).orElse("");
    }
}
