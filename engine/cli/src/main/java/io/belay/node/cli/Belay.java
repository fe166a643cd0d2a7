package io.belay.node.cli;

/** The main class under its name in earlier releases, for scripts that start it directly. */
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
