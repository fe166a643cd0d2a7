package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.bench.audit.Frame;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.support.child.ChildProcess;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;

/**
 * A reader as the harness sees it: {@code belay read --resume}, started again whenever it has died. Over all its lives it must
 * print each committed frame, in order. What a killed one has printed last may come again.
 */
final class Follower implements AutoCloseable
{
    private static final Pattern FRAME = Pattern.compile("\\S+ (\\S+) txid=(\\d+) epoch=(\\S+) position=\\d+ .*");
    private static final int KILLED = 137;
    private static final int NO_NODE = 4;
    private static final int REFUSED = 6;
    private static final long CHECK_INTERVAL_MS = 1_000;
    /** A restarted reader prints nothing until its JVM has started. */
    private static final long STALL_LIMIT_MS = Machine.READY_TIMEOUT_MS;

    private final Machine machine;
    private final Path file;
    /** By market: the epoch of each frame, the first at 0. Written by the thread that hears the process. */
    private final Map<String, List<String>> epochs = new HashMap<>();
    private final Violations violations = new Violations();
    private final DamagedFile damaged = new DamagedFile();
    private ChildProcess process;

    Follower(final Pair pair, final Machine machine)
    {
        this.machine = machine;
        file = pair.shared().resolve("reader.position");
        Layout.MARKETS.forEach((market) -> epochs.put(market, new ArrayList<>()));
    }

    Machine machine()
    {
        return machine;
    }

    ChildProcess process()
    {
        return process;
    }

    /** What it must refuse. */
    DamagedFile damaged()
    {
        return damaged;
    }

    void start() throws IOException
    {
        if (null != process && process.isAlive())
        {
            return;
        }

        look();
        damaged.onReader();
        process = machine.start("reader", List.of(
            "read", "--aeron-dir", machine.aeronDirectory().toString(), "--all", "--resume", file.toString(),
            "--payload", "none"), false, "20", this::onLine);
    }

    /** Why the last one has ended. */
    private void look() throws IOException
    {
        if (null == process || KILLED == process.exitCode() || NO_NODE == process.exitCode())
        {
            return;
        }

        if (REFUSED == process.exitCode() && process.lastOutput().contains("accepted the loss"))
        {
            begin(); // As whoever reads has to, when an operator has given up what was read.
        }
        else if (!damaged.explains(process.exitCode(), process.lastOutput()))
        {
            violations.add(Kind.PROCESS, "a reader ended with " + process.exitCode() + ": " + process.lastOutput());
        }
    }

    private synchronized void begin() throws IOException
    {
        Files.deleteIfExists(file);
        epochs.values().forEach(List::clear);
    }

    private synchronized void onLine(final String line)
    {
        final Matcher frame = FRAME.matcher(line);
        if (!frame.matches())
        {
            return; // It says that a node is gone, or why it ends.
        }

        final List<String> seen = epochs.get(frame.group(1));
        final long txid = Long.parseLong(frame.group(2));
        if (txid == seen.size() + 1L)
        {
            seen.add(frame.group(3));
        }
        else if (txid > seen.size())
        {
            violations.add(Kind.GAP, "a reader got txid " + txid + " behind " + seen.size() + ": " + line);
        }
        else if (!seen.get((int)txid - 1).equals(frame.group(3)))
        {
            violations.add(
                Kind.ALTERED, "a reader got txid " + txid + " of epoch " + seen.get((int)txid - 1) + " before: " + line);
        }
    }

    private synchronized boolean hasAll(final Map<Long, Frame> heads)
    {
        return epochs.entrySet().stream().allMatch((market) ->
        {
            final Frame head = heads.get(MarketId.of(market.getKey()));

            return null == head || market.getValue().size() >= head.txid();
        });
    }

    private synchronized long frameCount()
    {
        return epochs.values().stream().mapToLong(List::size).sum();
    }

    /** Nobody appends now: it comes to the end of each market, and has got what the journals hold. */
    Violations check(final Map<Long, Frame> heads, final Map<Long, List<Frame>> journal)
        throws IOException, InterruptedException
    {
        final ProgressWatch watch = new ProgressWatch(STALL_LIMIT_MS);
        while (!Pair.await(CHECK_INTERVAL_MS, () -> hasAll(heads)) && !watch.hasFailed(frameCount()))
        {
            start();
        }

        synchronized (this)
        {
            if (!hasAll(heads))
            {
                violations.add(Kind.GAP, "a reader did not reach the end of the log (" + watch.failure() + "). It has read " +
                    frameCount() + " of " + heads.values().stream().mapToLong(Frame::txid).sum() + " frames. Its last output: " +
                    process.lastOutput());
            }

            epochs.forEach((market, seen) ->
            {
                for (final Frame frame : journal.getOrDefault(MarketId.of(market), List.of()))
                {
                    final String read = frame.txid() <= seen.size() ? seen.get((int)frame.txid() - 1) : "";
                    if (!read.isEmpty() && !read.equals(Epoch.toString(frame.epoch())))
                    {
                        violations.add(Kind.ALTERED, "a reader got another one, of epoch " + read + ", than " + frame);
                    }
                }
            });

            final Violations found = new Violations();
            found.addAll(violations);

            return found;
        }
    }

    @Override
    public void close()
    {
        if (null != process)
        {
            process.close();
        }
    }
}
