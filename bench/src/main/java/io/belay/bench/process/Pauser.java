package io.belay.bench.process;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.belay.support.child.ChildProcess;

/**
 * Pauses and resumes processes with SIGSTOP and SIGCONT.
 * <p>
 * A stopped process can neither handle SIGTERM nor notice that its parent has died. The signals are therefore sent by a shell,
 * which resumes the processes when its standard input closes. That also happens if this process is killed.
 */
public final class Pauser implements AutoCloseable
{
    /** JVM flags with which Aeron and Belay tolerate a pause of up to an hour. They change failure detection only. */
    public static final List<String> TIMEOUT_FLAGS = List.of(
        "-Daeron.driver.timeout=3600000",
        "-Daeron.client.liveness.timeout=3600s",
        "-Daeron.publication.unblock.timeout=7200s",
        "-Daeron.publication.connection.timeout=3600s",
        "-Daeron.image.liveness.timeout=3600s",
        "-Daeron.flow.control.receiver.timeout=3600s",
        "-Dbelay.driver.timeout=3600s",
        "-Dbelay.replica.timeout=3600s",
        "-Dbelay.disk.timeout=3600s");

    private static final long REPLY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    /** Each line lists the processes that must be stopped from now on. */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT PIPE TERM
        stopped=
        signal() { [ -z "$stopped" ] || kill -s "$1" $stopped; }
        while read -r pids; do signal CONT; stopped=$pids; signal STOP; echo sent; done
        signal CONT
        """;

    private final ChildProcess shell = LineProtocol.start("the shell that pauses idle systems", List.of("sh", "-c", SCRIPT));

    /** Resumes the processes of the previous call, and pauses these. */
    public void pauseOnly(final List<Long> pids)
    {
        shell.writeLine(pids.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        LineProtocol.await(shell, "sent", REPLY_TIMEOUT_NS);
    }

    /** Resumes all paused processes. */
    @Override
    public void close()
    {
        shell.close();
    }
}
