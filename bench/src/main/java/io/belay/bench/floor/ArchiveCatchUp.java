package io.belay.bench.floor;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.FanoutGoals;
import io.belay.support.child.ChildProcess;

/** An Aeron Archive in a child process. It records messages once, and then serves one new reader at a time. */
public final class ArchiveCatchUp
{
    private static final String MESSAGES = "messages";
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long POLL_MS = 100;

    private final RunProcesses processes;
    private final ChildProcess child;

    /**
     * Starts the archive and returns once all messages are on disk.
     *
     * @param processes the processes of a cluster whose media driver is running; the archive stops with them.
     * @param profile   the profile of that driver.
     * @param messages  the number of messages to record.
     * @param bytes     the length of each message.
     */
    public ArchiveCatchUp(final RunProcesses processes, final String profile, final long messages, final int bytes)
        throws RunException
    {
        this.processes = processes;
        child = processes.startWithArgument(FanoutGoals.ARCHIVE,
            JavaCommand.ofThisProcess().running(ArchiveCatchUp.class, List.of()),
            processes.spec(FanoutGoals.ARCHIVE, 1, "wait", bytes, Map.of("profile", profile, MESSAGES, Long.toString(messages))));
        processes.awaitLine(child, ChildMain.READY, TIMEOUT_NS);
    }

    /** Reads all messages in a new process, and returns the messages per second. */
    public double read() throws RunException
    {
        child.writeLine("read");

        return Double.parseDouble(processes.awaitLine(child, ChildMain.DONE, TIMEOUT_NS));
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final ChildSpec spec = BenchJson.ofLine(args[0], ChildSpec.class);
        ChildMain.run((parent) -> serve(spec, parent), spec.data(), spec.shared());
    }

    private static void serve(final ChildSpec spec, final ParentGuard parent) throws InterruptedException
    {
        try (AeronRecording recording = new AeronRecording(spec, (id) -> false))
        {
            recording.fill(Long.parseLong(spec.options().get(MESSAGES)));
            System.out.println(ChildMain.READY);
            while (true)
            {
                recording.poll();
                if (null != parent.line(POLL_MS))
                {
                    System.out.println(ChildMain.DONE + recording.readAll());
                }
            }
        }
    }
}
