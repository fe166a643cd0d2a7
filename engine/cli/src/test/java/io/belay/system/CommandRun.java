package io.belay.system;

import java.io.PrintWriter;
import java.io.StringWriter;

import io.belay.cli.Belay;

/** The exit status, standard output and standard error of a {@code belay} command that was run in this JVM. */
public record CommandRun(int code, String out, String err)
{
    public static CommandRun of(final String... args)
    {
        final StringWriter out = new StringWriter();
        final StringWriter err = new StringWriter();
        final int code = Belay.commandLineFor(args).setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(args);

        return new CommandRun(code, out.toString(), err.toString());
    }
}
