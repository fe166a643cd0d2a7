package io.belay.bench.floor;

import io.aeron.AeronVersion;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LoadProcess;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Goals;

/**
 * The child process that runs one floor benchmark, selected by the {@link ChildSpec}.
 */
public final class FloorMain
{
    /** A write and an fsync. */
    public static final String DISK = "floor-disk";
    /** Round trip over UDP. */
    public static final String UDP = "floor-udp";
    /** The UDP round trip, under the same loads as the other systems. */
    public static final String ECHO = "aeron-echo";
    /** Round trip through shared memory. */
    public static final String IPC = "floor-ipc";
    /** A minimal replicated log of two Java processes. */
    public static final String NIO_PAIR = Goals.PAIR;

    private FloorMain()
    {
    }

    /** Returns the version of Aeron in this process. */
    public static String aeronVersion()
    {
        return AeronVersion.VERSION;
    }

    public static void main(final String[] args) throws InterruptedException
    {
        LoadProcess.run(args, (spec, answers) -> switch (spec.system())
        {
            case DISK -> new DiskWriter(spec, answers);
            case UDP, ECHO, IPC -> new AeronRoundTrip(!IPC.equals(spec.system()), spec, answers);
            case NIO_PAIR, Goals.KEEPING_PAIR -> new NioPair(spec, answers);
            case FanoutGoals.ARCHIVE -> new AeronRecording(spec, answers::onCompleted);
            default -> throw new LoadException("unknown floor benchmark '" + spec.system() + "'");
        });
    }
}
