package io.belay.transport.internal;

/** Marks the channels whose receiver is expected to subscribe just after the publication has been added, as in an election. */
public final class QuickSetup
{
    /** The channel parameter that makes Belay's media driver repeat the first setup frames quickly. Other drivers ignore it. */
    public static final String PARAMETER = "belay-quick-setup";

    private QuickSetup()
    {
    }

    /** Marks a channel that has other parameters. An alias would not do, because Aeron Cluster replaces it. */
    public static String mark(final String channel)
    {
        return channel + "|" + PARAMETER + "=true";
    }
}
