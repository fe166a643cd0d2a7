package io.belay.bench.floor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import com.google.gson.JsonParser;
import io.aeron.Aeron;
import io.aeron.Subscription;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.support.child.ChildProcess;
import io.belay.transport.Channels;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Runs {@code belay replay} at full speed, as a user would. It is the baseline for a reader that catches up from the same files.
 */
public final class JournalReplay
{
    private static final int STREAM_ID = 1001;
    private static final int POLL_LIMIT = 256;
    private static final long TIMEOUT_MS = TimeUnit.MINUTES.toMillis(10);

    private final RunProcesses processes;
    private final Path journal;
    private final Path aeron;
    private volatile boolean isRead;

    /** Replays the journal of the cluster's first owner. */
    public JournalReplay(final LocalCluster cluster)
    {
        processes = cluster.processes();
        journal = cluster.directories().journal(LocalCluster.OWNER);
        aeron = cluster.directories().aeron();
    }

    /**
     * Reads and validates the frames without sending them anywhere.
     *
     * @return frames per second.
     * @throws RunException if the replay fails.
     * @throws InterruptedException if this thread is interrupted.
     */
    public double toNowhere() throws RunException, InterruptedException
    {
        return ratePerSecond("replay", List.of("--target", "none"));
    }

    /**
     * Sends the complete frames to an Aeron UDP subscriber.
     *
     * @return frames per second.
     * @throws RunException if the replay fails.
     * @throws InterruptedException if this thread is interrupted.
     * @throws IOException if no port is free.
     */
    public double toAeron() throws RunException, InterruptedException, IOException
    {
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        isRead = false;
        final Thread reader = new Thread(() -> read(endpoint), "replay-reader");
        reader.start();
        try
        {
            return ratePerSecond("replay-aeron", List.of("--target", "aeron:udp?endpoint=" + endpoint, "--whole",
                "--stream", Integer.toString(STREAM_ID), "--aeron-dir", aeron.toString()));
        }
        finally
        {
            isRead = true;
            reader.join();
        }
    }

    private double ratePerSecond(final String name, final List<String> options) throws RunException, InterruptedException
    {
        final List<String> command = new ArrayList<>(List.of(
            "replay", journal.toString(), "--speed", "max", "--format", "json"));
        command.addAll(options);
        final AtomicReference<String> result = new AtomicReference<>();
        final ChildProcess child = processes.start(name, command, "{", (line) ->
        {
            if (line.startsWith("{"))
            {
                result.set(line);
            }
        });
        processes.awaitDone(child, TIMEOUT_MS);
        if (null == result.get())
        {
            throw processes.unexpectedExit(child);
        }

        return JsonParser.parseString(result.get()).getAsJsonObject().get("framesPerSecond").getAsDouble();
    }

    private void read(final String endpoint)
    {
        try (Aeron client = Aeron.connect(new Aeron.Context().aeronDirectoryName(aeron.toString()));
            Subscription subscription = client.addSubscription(Channels.udp(endpoint), STREAM_ID))
        {
            final IdleStrategy idle = new YieldingIdleStrategy();
            while (!isRead)
            {
                idle.idle(subscription.poll((buffer, offset, length, header) -> {}, POLL_LIMIT));
            }
        }
    }
}
