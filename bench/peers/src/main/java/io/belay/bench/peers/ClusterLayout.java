package io.belay.bench.peers;

import java.nio.file.Path;

/**
 * The directories, ports and settings that all members of an Aeron Cluster share.
 *
 * @param data      directory on the disk under test.
 * @param memory    directory for shared memory files.
 * @param firstPort start of a consecutive range with {@link #PORTS_PER_MEMBER} ports for each member.
 * @param syncLevel file sync level: 0 none, 1 data, 2 data and metadata.
 */
record ClusterLayout(Path data, Path memory, int firstPort, int syncLevel)
{
    static final int MEMBERS = 3;
    static final int PORTS_PER_MEMBER = 5;
    static final int MTU_BYTES = 8192;

    /** Aeron's maximum. Its Java driver sends one datagram per duty cycle, so the length limits throughput. */
    static final int LOOPBACK_MTU_BYTES = 65504;
    static final int LOG_TERM_BYTES = 16 << 20;
    static final int SEGMENT_BYTES = 64 << 20;
    static final int WINDOW_BYTES = 2 << 20;
    static final int FRAGMENT_LIMIT = 256;
    static final String CONTROL_CHANNEL = "aeron:ipc?term-length=64k";
    static final String ANY_PORT_CHANNEL = "aeron:udp?endpoint=127.0.0.1:0";

    private static final int INGRESS = 0;
    private static final int ARCHIVE = 4;

    /** Returns the member list, with {@code id,ingress,consensus,log,catch-up,archive|} for each member. */
    String members()
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < MEMBERS; i++)
        {
            text.append(i);
            for (int j = 0; j < PORTS_PER_MEMBER; j++)
            {
                text.append(',').append(endpoint(i, j));
            }

            text.append('|');
        }

        return text.toString();
    }

    /** Returns the ingress endpoints in the format that clients are configured with. */
    String ingressEndpoints()
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < MEMBERS; i++)
        {
            text.append(0 == i ? "" : ",").append(i).append('=').append(endpoint(i, INGRESS));
        }

        return text.toString();
    }

    String archiveChannel(final int member)
    {
        return "aeron:udp?endpoint=" + endpoint(member, ARCHIVE);
    }

    Path dataOf(final int member)
    {
        return data.resolve("member-" + member);
    }

    String aeronDirectoryOf(final String instanceName)
    {
        return memory.resolve("aeron-" + instanceName).toString();
    }

    private String endpoint(final int member, final int portOffset)
    {
        return "127.0.0.1:" + (firstPort + member * PORTS_PER_MEMBER + portOffset);
    }
}
