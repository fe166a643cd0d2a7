package io.belay.bench.peers;

import java.nio.file.Path;

import io.belay.bench.network.Hosts;

/**
 * The directories, ports and settings that all members of an Aeron Cluster share.
 *
 * @param data      directory on the disk under test.
 * @param memory    directory for shared memory files.
 * @param firstPort start of a consecutive range with {@link #PORTS_PER_MEMBER} ports for each member.
 * @param syncLevel file sync level: 0 none, 1 data, 2 data and metadata.
 * @param hosts     the hosts of the members.
 */
record ClusterLayout(Path data, Path memory, int firstPort, int syncLevel, Hosts hosts)
{
    static final int MEMBERS = 3;
    static final int PORTS_PER_MEMBER = 5;
    static final int MTU_BYTES = 8192;

    /** The client's channel, with Aeron's longest fragments, as in Belay's profiles. */
    static final String IPC_INGRESS_CHANNEL = "aeron:ipc?mtu=65504";
    static final int LOG_TERM_BYTES = 16 << 20;
    static final int SEGMENT_BYTES = 64 << 20;
    static final int WINDOW_BYTES = 2 << 20;
    static final int FRAGMENT_LIMIT = 256;
    static final String CONTROL_CHANNEL = "aeron:ipc?term-length=64k";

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

    String anyPortChannel(final int member)
    {
        return "aeron:udp?endpoint=" + hosts.address(member) + ":0";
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
        return hosts.address(member) + ":" + (firstPort + member * PORTS_PER_MEMBER + portOffset);
    }
}
