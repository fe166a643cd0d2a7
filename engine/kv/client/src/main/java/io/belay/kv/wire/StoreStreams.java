package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

import io.belay.transport.Channels;

/** How clients find the copies of a store, and the streams between them. */
public final class StoreStreams
{
    /** What {@link #isName} asks for, for people. */
    public static final String NAME_IN_WORDS = "a store's name is 1 to 32 letters, digits or _-";
    /** Of keys and values in a page. A longer value comes in parts. */
    public static final int PAGE_BYTES = 48 << 10;

    private static final int REQUEST_STREAM_BIT = 0x2000_0000;
    private static final int ANSWER_STREAM_BIT = 0x4000_0000;
    private static final int MTU_BYTES = 1408;
    private static final int REQUEST_TERM_BYTES = 64 << 10;
    /** An eighth of it is the longest message. */
    private static final int ANSWER_TERM_BYTES = 512 << 10;
    private static final String SUFFIX = ".lock";

    private StoreStreams()
    {
    }

    /** Whether a store can have that name. */
    public static boolean isName(final String name)
    {
        return name.matches("[A-Za-z0-9_-]{1,32}");
    }

    /** By which a copy shows itself in the directory of its media driver. */
    public static Path file(final Path driverDirectory, final String store, final String node)
    {
        return driverDirectory.resolve("belay-kv-" + store + '@' + node + SUFFIX);
    }

    /** The nodes of the copies that were started with a driver, by the names of their stores. Some may have ended. */
    public static Map<String, List<String>> copiesAt(final Path driverDirectory)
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

    /** @param node of a copy on this machine; empty over the network, where the port tells copies apart. */
    public static int requestStreamId(final String store, final String node)
    {
        final CRC32C crc = new CRC32C();
        crc.update((store + '@' + node).getBytes(UTF_8));

        return REQUEST_STREAM_BIT | (int)(crc.getValue() & (REQUEST_STREAM_BIT - 1));
    }

    /**
     * Maps a number into the range of answer streams; an id in that range is unchanged. A replica applies this to the id that a
     * remote client asks for, which could otherwise direct the answers into a stream of a node.
     */
    public static int answerStreamId(final long number)
    {
        return ANSWER_STREAM_BIT | (int)(number & (ANSWER_STREAM_BIT - 1));
    }

    /** @param endpoint of a copy; empty for one on this machine. */
    public static String toCopy(final String endpoint)
    {
        return channel(endpoint, REQUEST_TERM_BYTES);
    }

    /** @param endpoint of a client; empty for one on this machine. */
    public static String toClient(final String endpoint)
    {
        return channel(endpoint, ANSWER_TERM_BYTES);
    }

    private static String channel(final String endpoint, final int termBytes)
    {
        return endpoint.isEmpty() ? Channels.ipc(termBytes, termBytes / 16) : Channels.udp(endpoint, MTU_BYTES, termBytes);
    }
}
