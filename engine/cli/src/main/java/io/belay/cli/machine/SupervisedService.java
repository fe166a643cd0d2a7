package io.belay.cli.machine;

import io.belay.cli.log.JsonRecord;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.thread.Interrupts;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The successive processes of one service. Only the supervisor's thread may call it. */
final class SupervisedService
{
    /** Begins the line that the supervisor adds to the output of a new process. */
    static final String STARTING = "starting with pid ";
    /** Replaces the first word of a relayed READY line. */
    static final String STARTED = "started: ";

    /** A line with a message of a {@code belay} command. */
    private static final Pattern MESSAGE = Pattern.compile("belay(?: \\w+)?: (?!DEBUG )(.*)");

    private static final String READY = "READY ";
    private static final long DELAY_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long DELAY_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    /** A service that was ready for this long is restarted without back-off. */
    private static final long STABLE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long OUTPUT_TIMEOUT_MS = 1_000;
    private static final int SIGNAL_BASE = 128;

    final PlannedService plan;

    private final BiConsumer<String, String> output;
    private ChildProcess process;
    private volatile String lastMessage;
    private boolean hasBeenReady;
    private boolean isDisabled;
    private long notReadyNs;
    private long exitNs;
    private int failureCount;

    /** How a process has ended. The description follows the service's name. */
    record Exit(int status, String description)
    {
    }

    /** @param output receives the service's name and each line of its output, on another thread. */
    SupervisedService(final PlannedService plan, final BiConsumer<String, String> output)
    {
        this.plan = plan;
        this.output = output;
    }

    /** Returns null, or the failure if no process could be created. */
    Exit start(final ProcessBuilder builder, final long nowNs)
    {
        lastMessage = null;
        notReadyNs = nowNs;
        try
        {
            process = ChildProcess.start(plan.name(), builder.redirectErrorStream(true), READY, null, this::onLine);
            return null;
        }
        catch (final IOException ex)
        {
            countFailure(nowNs);
            return new Exit(ExitCodes.PRECONDITION, "cannot be started: " + ex.getMessage());
        }
    }

    /** Returns the message in a line of either format, if it can explain an exit. A warning may come after the cause. */
    static Optional<String> messageIn(final String line)
    {
        final Matcher message = MESSAGE.matcher(line);

        if (message.matches())
        {
            return Level.WARNING == LogEvent.ofLine(line, Level.INFO).level() ? Optional.empty() : Optional.of(message.group(1));
        }

        return JsonRecord.parse(line).filter((json) -> !"DEBUG".equals(json.level()) && !"WARNING".equals(json.level()))
            .map(JsonRecord::message).filter((text) -> !text.startsWith(" "));
    }

    /** Scripts wait for the supervisor's READY line, so no other line may contain that word. */
    private void onLine(final String line)
    {
        messageIn(line).ifPresent((message) -> lastMessage = message);
        output.accept(plan.name(), line.startsWith(READY) ? STARTED + line.substring(READY.length()) : line);
    }

    /** Returns the exit of the process once, and otherwise null. */
    Exit poll(final long nowNs)
    {
        if (null == process)
        {
            return null;
        }

        final boolean hasExited = !process.isAlive() && awaitExit(OUTPUT_TIMEOUT_MS);
        hasBeenReady |= process.isReady();
        notReadyNs = process.isReady() ? notReadyNs : nowNs;
        if (!hasExited)
        {
            return null;
        }

        final int status = process.exitCode();
        final String cause = null != lastMessage ? lastMessage : process.lastOutput().replace(READY, "").replace('\n', ' ');
        process.close();
        process = null;
        countFailure(nowNs);

        return new Exit(status, status > SIGNAL_BASE ? "was ended by signal " + (status - SIGNAL_BASE) :
            "exited with status " + status + (cause.isEmpty() ? "" : ": " + cause));
    }

    private void countFailure(final long nowNs)
    {
        failureCount = nowNs - notReadyNs >= STABLE_NS ? 1 : failureCount + 1;
        exitNs = nowNs;
    }

    /** Returns the number of exits since the service was last stable. */
    int failureCount()
    {
        return failureCount;
    }

    long restartDelayNs()
    {
        return Math.min(DELAY_NS_MAX, DELAY_NS_MIN << Math.min(failureCount - 1, Short.SIZE));
    }

    boolean isDue(final long nowNs)
    {
        return null == process && !isDisabled && (0 == failureCount || nowNs - exitNs >= restartDelayNs());
    }

    boolean isReady()
    {
        return null != process && process.isReady();
    }

    boolean hasBeenReady()
    {
        return hasBeenReady;
    }

    boolean isDisabled()
    {
        return isDisabled;
    }

    /** Prevents restarts. */
    void disable()
    {
        isDisabled = true;
    }

    /** Allows a start at once. */
    void enable()
    {
        isDisabled = false;
        failureCount = 0;
    }

    long pid()
    {
        return process.pid();
    }

    /** Sends SIGTERM, and leaves the pipes open for the last messages. */
    void terminate()
    {
        if (null != process && process.isAlive())
        {
            ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroy);
        }
    }

    /** Sends SIGKILL, and waits briefly for the exit. */
    void kill()
    {
        if (null != process)
        {
            Interrupts.await(process::kill);
        }
    }

    boolean awaitExit(final long timeoutMs)
    {
        return null == process || Interrupts.await(() -> process.awaitExit(Math.max(1, timeoutMs)));
    }
}
