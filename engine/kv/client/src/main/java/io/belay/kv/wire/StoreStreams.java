package io.belay.kv.wire;

import io.belay.transport.ServiceStreams;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Defines how clients discover the replicas of a store, and the stream ids of their requests. */
public final class StoreStreams
{
    /** Describes the rule of {@link #isName}, for error messages. */
    public static final String NAME_RULE = "a store name must be 1 to 32 letters, digits, underscores or hyphens";
    /** The maximum bytes of keys and values in a page. A longer value is sent in parts. */
    public static final int PAGE_BYTES = 48 << 10;

    private static final String STORE_PREFIX = "belay-kv-";
    private static final String SUFFIX = ".lock";

    private StoreStreams()
    {
    }

    /** Returns whether the name is valid for a store. */
    public static boolean isName(final String name)
    {
        return name.matches("[A-Za-z0-9_-]{1,32}");
    }

    /**
     * Returns the name of a shard in streams, lock files and directories. For the first shard it is the name of the store.
     *
     * @param shard {@link StoreFormat#FIRST_SHARD} or a market.
     */
    public static String shardName(final String store, final String shard)
    {
        return shard.isEmpty() ? store : store + '+' + shard.replace('/', '+');
    }

    /**
     * Returns the lock file by which a replica registers itself in the directory of its media driver. Only that of a first shard
     * stands for a store.
     */
    public static Path lockFile(final Path driverDirectory, final String shardName, final String node)
    {
        return driverDirectory.resolve((isName(shardName) ? STORE_PREFIX : "belay-shard-") + shardName + '@' + node + SUFFIX);
    }

    /** Returns a glob for the names of the {@linkplain #lockFile lock files} of all stores at a node. */
    public static String lockGlob(final String node)
    {
        return STORE_PREFIX + "*@" + node + SUFFIX;
    }

    /** Returns, by store name, the nodes of the replicas that have registered with a media driver. Some may have exited. */
    public static Map<String, List<String>> replicasAt(final Path driverDirectory)
    {
        final Map<String, List<String>> nodes = new TreeMap<>();
        final String[] names = driverDirectory.toFile().list();
        for (final String name : null == names ? new String[0] : names)
        {
            final int at = name.indexOf('@');
            if (name.startsWith(STORE_PREFIX) && name.endsWith(SUFFIX) && at > 0)
            {
                nodes.computeIfAbsent(name.substring(STORE_PREFIX.length(), at), (store) -> new ArrayList<>())
                    .add(name.substring(at + 1, name.length() - SUFFIX.length()));
            }
        }

        return nodes;
    }

    /**
     * Returns the id of the stream on which a replica receives requests.
     *
     * @param node the node of a local replica; empty for UDP, where the port identifies the replica.
     */
    public static int requestStreamId(final String shardName, final String node)
    {
        return ServiceStreams.requestStreamId(shardName + '@' + node);
    }
}
