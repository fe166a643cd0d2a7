package io.belay.node.cli;

/** The main class of earlier releases, for scripts that name it. */
public final class Belay
{
    private Belay()
    {
    }

    public static void main(final String[] args)
    {
        io.belay.cli.Belay.main(args);
    }
}
