package io.belay.bench.report;

/**
 * The systems that reports can describe, in display order.
 */
enum KnownSystem
{
    BELAY("belay", "Belay", true,
        "Each frame is written and synced by the owner and by its standby, two processes, before it is acknowledged " +
            "(W=2)."),
    BELAY_1000("belay-1000-markets", "Belay, 1,000 markets", true,
        "As Belay, with the same load spread over 1,000 markets."),
    BELAY_RELEASED_CLIENT("belay-released-client", "Belay, released client", true,
        "As Belay, loaded through the client library of the baseline."),
    BASELINE("baseline", "baseline", true, "Client, driver and nodes of the build that --baseline names."),
    BASELINE_1000("baseline-1000-markets", "baseline, 1,000 markets", true,
        "The baseline, with the same load spread over 1,000 markets."),
    BELAY_HELD("belay-held", "Belay, with the early word", true,
        "As Belay, and the client also hears when both machines hold a frame. The times here are until it is durable."),
    BELAY_VARIANT("belay-variant", "Belay, other settings", true, "As Belay, with the settings of --variant."),
    BELAY_SEALED("belay-sealed", "Belay, sealed", true, "As Belay, and its drivers seal each datagram."),
    BELAY_FLOODED("belay-flooded", "Belay, sealed and flooded", true,
        "As before, while 50,000 foreign datagrams a second come to the owner, from the same processors."),
    BELAY_BESIDE_FLOOD("belay-beside-flood", "Belay, encrypted, beside a flood", true,
        "The same datagrams go to an unrelated socket of the benchmark."),
    BELAY_ALONE("belay-alone", "Belay, standby away", false,
        "The standby is dead, and the market goes on with its owner's disk alone (W=1)."),
    BELAY_CATCH_UP("belay-catch-up", "Belay beside a catch-up", false,
        "As before, while the standby is back and is sent all that it missed (W=1 until it has it)."),
    BELAY_16_READERS("belay-16-readers", "Belay, 16 readers", true,
        "As Belay, while 16 readers take each frame at once, and another one has stopped polling."),
    BELAY_4_READERS("belay-4-readers", "Belay, 4 readers", true,
        "As Belay, while 4 readers take each frame at once."),
    BELAY_1_READER("belay-1-reader", "Belay, 1 reader", true,
        "As Belay, while a reader takes each frame at once."),
    BELAY_TRIP("belay-commit-to-reader", "commit to reader", false,
        "From when the owner answered a frame, which is on two disks then, to when that reader had it."),
    AERON_CLUSTER_2("aeron-cluster-2", "Aeron Cluster, level 2", true,
        "Three members; a request is answered when two of them have written it and synced data and metadata."),
    AERON_CLUSTER_1("aeron-cluster-1", "Aeron Cluster, level 1", true,
        "Three members; a request is answered when two of them have written it and synced the data."),
    AERON_CLUSTER_0("aeron-cluster-0", "Aeron Cluster, level 0", false,
        "Three members; a request is answered when two of them have it in the page cache. Nothing is synced, so a " +
        "power cut may take what was acknowledged: this is less than Belay promises, and it has no ratio to the " +
            "floor."),
    AERON_ARCHIVE("aeron-archive", "Aeron Archive", false,
        "A request is answered when one process has written and synced it, while a reader follows."),
    BOOKKEEPER("bookkeeper", "BookKeeper", true,
        "Two bookies, both must answer, each after its journal is synced."),
    NIO_PAIR("nio-pair", "bare NIO pair", true,
        "Two Java processes, one socket, group commit, both sides synced. No recovery, no order of markets, no flow " +
        "control: what two synced copies cost at least in Java."),
    NIO_PAIR_KEEPING("nio-pair-keeping", "NIO pair that keeps its data", true,
        "The bare pair overwrites one file. This pair writes each record to newly allocated blocks, as a log must."),
    AERON_ECHO("aeron-echo", "Aeron UDP echo, no disk", false,
        "Requests come back over Aeron's UDP. Nothing is stored."),
    FLOOR_SUM("floor-sum", "floor's sum", false,
        "The disk's floor, one UDP and one IPC round trip added up, percentile by percentile, at 1 in flight."),
    FLOOR_DISK("floor-disk", "floor: disk", false,
        "Two processes at once, each writes and syncs one record after the other in a prepared file."),
    FLOOR_UDP("floor-udp", "floor: UDP", false, "Aeron round trip over the loop-back interface."),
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
