package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

import io.belay.transport.Channels;

/** Defines how clients discover the replicas of a store, and the channels and stream ids between them. */
public final class StoreStreams
{
    /** Describes the rule of {@link #isName}, for error messages. */
    public static final String NAME_RULE = "a store name must be 1 to 32 letters, digits, underscores or hyphens";
    /** The maximum bytes of keys and values in a page. A longer value is sent in parts. */
    public static final int PAGE_BYTES = 48 << 10;

    private static final int REQUEST_STREAM_BIT = 0x2000_0000;
    private static final int RESPONSE_STREAM_BIT = 0x4000_0000;
    private static final int MTU_BYTES = 1408;
    private static final int REQUEST_TERM_BYTES = 64 << 10;
    /** Aeron limits a message to an eighth of the term length. */
    private static final int RESPONSE_TERM_BYTES = 512 << 10;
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
        return driverDirectory.resolve((isName(shardName) ? "belay-kv-" : "belay-shard-") + shardName + '@' + node + SUFFIX);
    }

    /** Returns, by store name, the nodes of the replicas that have registered with a media driver. Some may have exited. */
    public static Map<String, List<String>> replicasAt(final Path driverDirectory)
    {
        final Map<String, List<String>> nodes = new TreeMap<>();
        final String[] names = driverDirectory.toFile().list();
        for (final String name : null == names ? new String[0] : names)
        {
            final int at = name.indexOf('@');
            if (name.startsWith("belay-kv-") && name.endsWith(SUFFIX) && at > 0)
            {
                nodes.computeIfAbsent(name.substring("belay-kv-".length(), at), (store) -> new ArrayList<>())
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
        final CRC32C crc = new CRC32C();
        crc.update((shardName + '@' + node).getBytes(UTF_8));

        return REQUEST_STREAM_BIT | (int)(crc.getValue() & (REQUEST_STREAM_BIT - 1));
    }

    /**
     * Maps a number into the range of response stream ids; an id in that range is unchanged. A replica applies this to the id
     * that a remote client requests, which could otherwise direct the responses into one of a node's streams.
     */
    public static int responseStreamId(final long number)
    {
        return RESPONSE_STREAM_BIT | (int)(number & (RESPONSE_STREAM_BIT - 1));
    }

    /**
     * Returns the channel for requests.
     *
     * @param endpoint the replica's endpoint; empty for a replica on this machine.
     */
    public static String toReplica(final String endpoint)
    {
        return channel(endpoint, REQUEST_TERM_BYTES);
    }

    /**
     * Returns the channel for responses.
     *
     * @param endpoint the client's endpoint; empty for a client on this machine.
     */
    public static String toClient(final String endpoint)
    {
        return channel(endpoint, RESPONSE_TERM_BYTES);
    }

    private static String channel(final String endpoint, final int termBytes)
    {
        return endpoint.isEmpty() ? Channels.ipc(termBytes, termBytes / 16) : Channels.udp(endpoint, MTU_BYTES, termBytes);
    }
}
