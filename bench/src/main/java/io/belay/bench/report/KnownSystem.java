package io.belay.bench.report;

/**
 * The systems that reports can describe, in display order.
 */
enum KnownSystem
{
    BELAY("belay", "Belay", true,
        "The owner and the standby, two separate processes, both write and fsync each frame before it is acknowledged (W=2)."),
    BELAY_DEFAULTS("belay-defaults", "Belay, defaults", true,
        "Belay with every setting of the nodes and the client at its default, under a load that outlasts the pool of files."),
    BELAY_POOL("belay-defaults-pool", "Belay, defaults, with idle time", true,
        "Belay at its defaults, with idle time between its turns in which it refills the pool of zero-filled files."),
    BELAY_NO_RETENTION("belay-no-retention", "Belay, no retention", true,
        "Belay with a batching client and without retention, under a load that outlasts the pool of zero-filled files."),
    BELAY_DEDICATED("belay-dedicated", "Belay, dedicated threads", true,
        "Belay with the driver profile and the thread layout that are the default on four or more CPUs."),
    BELAY_1000("belay-1000-markets", "Belay, 1,000 markets", true,
        "Belay with the same load spread over 1,000 markets."),
    BELAY_RELEASED_CLIENT("belay-released-client", "Belay, released client", true,
        "Belay with load from the baseline's client library."),
    BASELINE("baseline", "baseline", true, "The client, media driver and nodes of the build given by --baseline."),
    BASELINE_DEFAULTS("baseline-defaults", "baseline, defaults", true, "The baseline with every setting at its default."),
    BASELINE_1000("baseline-1000-markets", "baseline, 1,000 markets", true,
        "The baseline, with the same load spread over 1,000 markets."),
    BELAY_HELD("belay-held", "Belay, early acknowledgements", true,
        "The client also gets an early acknowledgement when both nodes have received a frame. The latency shown is until the " +
            "frame is durable."),
    BELAY_VARIANT("belay-variant", "Belay, other settings", true, "Belay with the settings given by --variant."),
    BELAY_SEALED("belay-sealed", "Belay, encrypted", true, "Belay with media drivers that encrypt every datagram."),
    BELAY_FLOODED("belay-flooded", "Belay, encrypted, flooded", true,
        "Encrypted Belay while the owner receives 50,000 unauthenticated datagrams per second from a sender on the same CPUs."),
    BELAY_BESIDE_FLOOD("belay-beside-flood", "Belay, encrypted, unrelated flood", true,
        "The same datagrams go to an unrelated socket of the benchmark."),
    BELAY_ALONE("belay-alone", "Belay, standby down", false,
        "The standby is down, and the market runs degraded on the owner's disk only (W=1)."),
    BELAY_BATCH_CATCH_UP("belay-batch-catch-up", "Belay during a catch-up of batches", false,
        "Belay, while its standby catches up on the frames of a batching client."),
    BASELINE_CATCH_UP("baseline-catch-up", "The baseline during a catch-up", false,
        "Another build of Belay, while its standby catches up."),
    BELAY_CATCH_UP("belay-catch-up", "Belay during a catch-up", false,
        "The standby has restarted and is receiving the entries that it missed (W=1 until it has caught up)."),
    BELAY_16_READERS("belay-16-readers", "Belay, 16 readers", true,
        "Belay with 16 readers that consume each frame immediately, and one more that has stopped polling."),
    BELAY_4_READERS("belay-4-readers", "Belay, 4 readers", true,
        "Belay with 4 readers that consume each frame immediately."),
    BELAY_1_READER("belay-1-reader", "Belay, 1 reader", true,
        "Belay with one reader that consumes each frame immediately."),
    BELAY_TRIP("belay-commit-to-reader", "commit to reader", false,
        "The time from the owner's acknowledgement of a frame, which is then on two disks, until the reader receives it."),
    AERON_CLUSTER_2("aeron-cluster-2", "Aeron Cluster, level 2", true,
        "Three members; a request completes when two have written it and fsynced data and metadata."),
    AERON_CLUSTER_1("aeron-cluster-1", "Aeron Cluster, level 1", true,
        "Three members; a request completes when two have written it and fsynced the data."),
    AERON_CLUSTER_0("aeron-cluster-0", "Aeron Cluster, level 0", false,
        "Three members; a request completes when two have it in the page cache. Nothing is fsynced, so a power failure can " +
            "lose acknowledged requests. This guarantee is weaker than Belay's, so no ratio to the floor is shown."),
    AERON_CLUSTER_2_ONE_THREAD("aeron-cluster-2-one-thread", "Aeron Cluster, level 2, one thread", true,
        "Level 2 with one thread per member instead of four."),
    AERON_CLUSTER_1_ONE_THREAD("aeron-cluster-1-one-thread", "Aeron Cluster, level 1, one thread", true,
        "Level 1 with one thread per member instead of four."),
    AERON_CLUSTER_0_ONE_THREAD("aeron-cluster-0-one-thread", "Aeron Cluster, level 0, one thread", false,
        "Level 0, which fsyncs nothing, with one thread per member instead of four."),
    AERON_CLUSTER_2_TWO_THREADS("aeron-cluster-2-two-threads", "Aeron Cluster, level 2, two threads", true,
        "Level 2 with one thread for each member's archive, and one for the rest of the member."),
    AERON_CLUSTER_1_TWO_THREADS("aeron-cluster-1-two-threads", "Aeron Cluster, level 1, two threads", true,
        "Level 1 with one thread for each member's archive, and one for the rest of the member."),
    AERON_ARCHIVE("aeron-archive", "Aeron Archive", false,
        "A request completes when one process has written and fsynced it. A reader follows the recording."),
    BOOKKEEPER("bookkeeper", "BookKeeper", true,
        "Two bookies; a request completes when both have fsynced their journals."),
    NIO_PAIR("nio-pair", "bare NIO pair", true,
        "Two Java processes, one socket, group commit, fsync on both sides. With no recovery, per-market ordering or flow " +
            "control, this is the minimum cost of two fsynced replicas in Java."),
    NIO_PAIR_KEEPING("nio-pair-keeping", "NIO pair that keeps its data", true,
        "The bare pair overwrites one file. This pair writes each record to newly allocated blocks, as a log must."),
    AERON_ECHO("aeron-echo", "Aeron UDP echo, no disk", false,
        "Requests are echoed over Aeron UDP. Nothing is stored."),
    FLOOR_SUM("floor-sum", "floor: total", false,
        "The sum of the disk floor, one UDP round trip and one IPC round trip, percentile by percentile, with 1 request in " +
            "flight."),
    FLOOR_DISK("floor-disk", "floor: disk", false,
        "Two concurrent processes, each writing and fsyncing one record at a time to a preallocated file."),
    FLOOR_UDP("floor-udp", "floor: UDP", false, "Aeron round trip over the loopback interface."),
    FLOOR_IPC("floor-ipc", "floor: IPC", false, "Aeron round trip through shared memory."),
    OTHER("", "", false, "");

    private final String key;
    private final String label;
    private final boolean isComparable;
    private final String meaning;

    KnownSystem(final String key, final String label, final boolean isComparable, final String meaning)
    {
        this.key = key;
        this.label = label;
        this.isComparable = isComparable;
        this.meaning = meaning;
    }

    static KnownSystem of(final String key)
    {
        for (final KnownSystem system : values())
        {
            if (system.key.equals(key))
            {
                return system;
            }
        }

        return OTHER;
    }

    /** Returns the display name of a system, or its key if the system is unknown. */
    static String labelOf(final String key)
    {
        final KnownSystem system = of(key);

        return OTHER == system ? key : system.label;
    }

    /** Returns the CSS class of the system's lines in charts. */
    static String cssClassOf(final String key)
    {
        final KnownSystem system = of(key);

        return OTHER == system ? "s-other" : "s-" + system.key;
    }

    String key()
    {
        return key;
    }

    /** Returns whether a response means that at least two replicas have fsynced. Only then is a ratio to the floor meaningful. */
    boolean isComparable()
    {
        return isComparable;
    }

    /** Returns a description of the system and of what its acknowledgement guarantees. */
    String meaning()
    {
        return meaning;
    }
}
