package io.groupmembership.e2e.processes;

import java.util.List;

/**
 * Programs that we did not write, with the options that the manual gives for them. Each script runs in a directory of
 * its own. The file {@code work} gets the line "working" when the program is busy; its work is lost unless "done"
 * follows.
 */
enum RealProgram {
    /** The next start finds the database shut down, so it needs no recovery. */
    POSTGRESQL("""
            bin=$(echo /usr/lib/postgresql/*/bin | cut -d ' ' -f 1)
            [ -d data ] || $bin/initdb -N data >/dev/null
            if $bin/pg_controldata data | grep -q 'shut down'; then echo done >>work; fi
            ( (until $bin/pg_isready -qh "$PWD"; do sleep 0.1; done
              exec $bin/psql -qh "$PWD" postgres -c '\\! echo working >>work' -c 'select pg_sleep(600)') & ) >/dev/null 2>&1
            exec $bin/postgres -D data -k "$PWD" -c listen_addresses= -c shared_buffers=1MB -c fsync=off
            """, "--stop-signal=INT", "--stop-grace=1m"),

    /** A download takes longer than the stop time. */
    NGINX("""
            head -c 60000 /dev/zero >file
            printf 'daemon off; pid pid; error_log stderr; events {} http { access_log off; %s
              server { listen unix:%s/socket; root %s; limit_rate 10k; } }' \
              "$(for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $PWD;"; done)" "$PWD" "$PWD" >conf
            rm -f socket
            exec /usr/sbin/nginx -e stderr -p "$PWD" -c conf
            """, "--stop-signal=QUIT", "--stop-grace=1m"),

    /** A task takes longer than the stop time. */
    CELERY("""
            mkdir -p queue
            cat >tasks.py <<'END'
            import time
            from celery import Celery, signals
            app = Celery(broker="filesystem://", broker_transport_options={"data_folder_in": "queue", "data_folder_out": "queue"})
            @app.task
            def work():
                print("working", file=open("work", "a"), flush=True)
                time.sleep(5)
                print("done", file=open("work", "a"), flush=True)
            @signals.worker_ready.connect
            def send(**_):
                work.delay()
            END
            exec /usr/bin/python3 -m celery -A tasks worker -c 1 --without-mingle --without-gossip --without-heartbeat
            """, "--stop-target=first", "--stop-grace=1m"),

    /** Its shutdown hook takes longer than the stop time. */
    JVM("""
            cat >App.java <<'END'
            void main() throws Exception {
                var work = new PrintStream(new FileOutputStream("work", true));
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    LockSupport.parkNanos(4_000_000_000L);
                    work.println("done");
                }));
                work.println("working");
                Thread.sleep(600_000);
            }
            END
            exec JAVA -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData App.java
            """, "--stop-grace=1m"),

    /** At SIGTERM it finishes its work, but does not exit. */
    DOCKER(
            """
            exec docker run --rm --name "CELL-$GM_MEMBER_ID" --label CELL --network none -v "$PWD:/cell" IMAGE /busybox sh -c \
              'trap "echo done >>/cell/work" TERM; echo working >>/cell/work; while :; do /busybox sleep 0.1; done'
            """,
            "--stop-target=first",
            "--stop-time=4s",
            "--stop-grace=4s",
            "--stop-command=docker rm -f CELL-$GM_MEMBER_ID");

    final String script;
    private final String options;

    RealProgram(String script, String... options) {
        this.script = script;
        this.options = String.join("\n", options);
    }

    List<String> options(String cell) {
        return options.replace("CELL", cell).lines().toList();
    }
}
