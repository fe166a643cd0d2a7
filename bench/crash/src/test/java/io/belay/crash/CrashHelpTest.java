package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;

import io.belay.cli.Belay;
import io.belay.cli.common.HelpGroup;
import org.junit.jupiter.api.Test;

/** The help test of the bench module cannot see this module's command. */
class CrashHelpTest
{
    @Test
    void shouldListTheCommandWithTheDemosInOneLineOf80Columns()
    {
        final StringWriter out = new StringWriter();
        Belay.commandLine().setOut(new PrintWriter(out)).execute("help");
        final String help = out.toString();

        assertTrue(help.lines().dropWhile((line) -> !line.equals(HelpGroup.DEMOS.heading() + ":"))
            .takeWhile((line) -> !line.isEmpty())
            .anyMatch((line) -> line.matches("  crash  +[A-Z].*\\.") && line.length() <= 80), help);
    }
}
