package io.belay.cli.machine;

import io.belay.cli.log.JsonRecord;
import io.belay.journal.HlcText;
import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;

import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes lines on its own thread, so that a blocked terminal or pipe stalls no service. Thread-safe. */
final class ServiceLog implements AutoCloseable
{
    static final int LINES_MAX = 10_000;

    private static final int LINE_LENGTH_MAX = 8_192;
    private static final long POLL_MS = 100;
    private static final long CLOSE_TIMEOUT_MS = 2_000;

    private final PrintWriter out;
    private final boolean hasTimestamps;
    private final LogSettings settings;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>(LINES_MAX);
    private final AtomicLong droppedCount = new AtomicLong();
    private final Thread thread = Daemons.create("belay-log", this::run);
    private volatile boolean isClosed;

    ServiceLog(final PrintWriter out, final boolean hasTimestamps, final LogSettings settings)
    {
        this.out = out;
        this.hasTimestamps = hasTimestamps;
        this.settings = settings;
        thread.start();
    }

    /** Queues a line of a service, which has applied the level itself. Its JVM and its launcher print text in any format. */
    void relay(final String service, final String line)
    {
        if (line.startsWith(SupervisedService.STARTING) || line.startsWith(SupervisedService.STARTED))
        {
            add(service, line);
        }
        else
        {
            offer(format(service, Level.WARNING, line));
        }
    }

    /** Queues a message of the supervisor with the name of its subject, if its level is enabled. */
    void add(final String source, final String line)
    {
        if (settings.isEnabled(LogEvent.ofLine(line, Level.INFO).level()))
        {
            offer(format(source, Level.INFO, line));
        }
    }

    void add(final String line)
    {
        add(null, line);
    }

    /** Queues a line, or counts it as dropped if the queue is full. Never blocks. */
    private void offer(final String line)
    {
        if (!lines.offer(line))
        {
            droppedCount.incrementAndGet();
        }
    }

    private String format(final String source, final Level unlabelled, final String line)
    {
        if (settings.isJson())
        {
            return JsonRecord.parse(line).orElseGet(() -> JsonRecord.of(LogEvent.ofLine(line, unlabelled)))
                .withService(source).line();
        }

        final String text = null == source ? line : String.format(Locale.ROOT, "%-9s | %s", source, line);

        return withTimestamp(text.length() > LINE_LENGTH_MAX ? text.substring(0, LINE_LENGTH_MAX) + "…" : text);
    }

    private String withTimestamp(final String line)
    {
        return hasTimestamps ? HlcText.instant(System.currentTimeMillis() << HlcText.LOGICAL_BITS) + " " + line : line;
    }

    private void run() throws InterruptedException
    {
        while (!isClosed || !lines.isEmpty())
        {
            final String line = lines.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (null != line)
            {
                out.println(line);
                if (lines.isEmpty() && droppedCount.get() > 0)
                {
                    out.println(format(null, Level.WARNING,
                        "belay: WARNING " + droppedCount.getAndSet(0) + " lines were dropped, because this output was blocked"));
                }
                out.flush();
            }
        }
    }

    /** Waits briefly for the queued lines to be written. */
    @Override
    public void close()
    {
        isClosed = true;
        Interrupts.runCleared(() -> Interrupts.runUntilInterrupted(() -> thread.join(CLOSE_TIMEOUT_MS)));
    }
}
