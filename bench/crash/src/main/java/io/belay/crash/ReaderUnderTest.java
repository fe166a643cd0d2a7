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
 * Runs {@code belay read --resume}, restarts it whenever it has died, and checks its output. Across all restarts the reader must
 * print every committed frame in order. The last frames that a killed reader printed may be repeated.
 */
final class ReaderUnderTest implements AutoCloseable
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
    /** For each market, the epoch of each frame, indexed by txid - 1. Written by the thread that reads the process's output. */
    private final Map<String, List<String>> epochs = new HashMap<>();
    private final Violations violations = new Violations();
    private final CorruptedFile damaged = new CorruptedFile();
    private ChildProcess process;

    ReaderUnderTest(final Pair pair, final Machine machine)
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

    /** Returns the corrupted file that the reader is expected to refuse. */
    CorruptedFile damaged()
    {
        return damaged;
    }

    void start() throws IOException
    {
        if (null != process && process.isAlive())
        {
            return;
        }

        checkExit();
        damaged.onReader();
        process = machine.start("reader", List.of(
            "read", "--aeron-dir", machine.aeronDirectory().toString(), "--all", "--resume", file.toString(),
            "--payload", "none"), false, "20", this::onLine);
    }

    /** Checks why the previous reader process exited. */
    private void checkExit() throws IOException
    {
        if (null == process || KILLED == process.exitCode() || NO_NODE == process.exitCode())
        {
            return;
        }

        if (REFUSED == process.exitCode() && process.lastOutput().contains("accepted the loss"))
        {
            begin(); // Any reader must restart when frames that it has read are discarded.
        }
        else if (!damaged.explains(process.exitCode(), process.lastOutput()))
        {
            violations.add(Kind.PROCESS, "a reader exited with status " + process.exitCode() + ": " + process.lastOutput());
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
            return; // A message about a lost node, or the reason for exiting.
        }

        final List<String> seen = epochs.get(frame.group(1));
        final long txid = Long.parseLong(frame.group(2));
        if (txid == seen.size() + 1L)
        {
            seen.add(frame.group(3));
        }
        else if (txid > seen.size())
        {
            violations.add(Kind.GAP, "a reader got txid " + txid + " after " + seen.size() + ": " + line);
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

    /**
     * Checks that the reader reaches the end of each market and has received the same frames as the journals contain. Trading
     * must be paused.
     */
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
                        violations.add(Kind.ALTERED, "a reader got a frame of epoch " + read + " instead of " + frame);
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
