package io.belay.node.status;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.support.text.JsonLine;
import org.agrona.concurrent.NanoClock;

/**
 * Supplies the replicas of state machines for a node's reports. Their files, which are in the media driver's shared memory, are
 * read on demand and at most once a second. Not thread-safe.
 */
public final class ReplicaListCache
{
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private final Path driverDirectory;
    private final String node;
    private final NanoClock clock;
    private String json;
    private long readNs;

    public ReplicaListCache(final Path driverDirectory, final String node, final NanoClock clock)
    {
        this.driverDirectory = driverDirectory;
        this.node = node;
        this.clock = clock;
    }

    /** Returns a JSON object with the result of {@link ObservedReplica#writeAll}. */
    public String json()
    {
        if (null == json || clock.nanoTime() - readNs >= REFRESH_NS)
        {
            final JsonLine line = new JsonLine();
            ObservedReplica.writeAll(ObservedReplica.of(driverDirectory, node), line);
            json = line.take();
            readNs = clock.nanoTime();
        }

        return json;
    }
}
