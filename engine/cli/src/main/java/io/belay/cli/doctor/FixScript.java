package io.belay.cli.doctor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.belay.cli.common.ShellWords;
import io.belay.driver.Check;
import io.belay.support.text.TerminalText;

/** Generates a shell script that applies the fixes that can be automated, and lists the other fixes as comments. */
public final class FixScript
{
    private static final String HEADER = """
        #!/bin/sh
        # Written by belay doctor. Review this script, run it as root, then run belay doctor again.
        # Changes under /sys and remounts last only until the next reboot.
        failed=0
        """;
    private static final String OR_FAIL = " || failed=1\n";

    private FixScript()
    {
    }

    /**
     * Returns the text of the script. The script exits with status 1 if any of its commands fails.
     *
     * @param checks the results of all checks; only warnings and failures are included in the script.
     */
    public static String of(final List<Check> checks)
    {
        final StringBuilder script = new StringBuilder(HEADER);
        final Set<List<String>> written = new HashSet<>();
        for (final Check check : checks.stream().filter(Check::isProblem).toList())
        {
            script.append('\n').append(comment(check.title() + ": " + check.reason()));
            if (!check.fix().isEmpty())
            {
                script.append(comment((check.commands().isEmpty() ? "fix manually: " : "fix: ") + check.fix()));
            }

            check.commands().stream().filter(written::add).map(FixScript::lines).forEach(script::append);
        }

        return script.append("\nexit $failed\n").toString();
    }

    private static String comment(final String text)
    {
        return TerminalText.of(text).lines().map((line) -> "# " + line + "\n").collect(Collectors.joining());
    }

    /** Returns the script lines for one command. A sysctl setting is also written to a file, so that it survives a reboot. */
    private static String lines(final List<String> arguments)
    {
        final String line = arguments.stream().map(FixScript::quoted).collect(Collectors.joining(" ")) + OR_FAIL;
        final String last = arguments.get(arguments.size() - 1);

        return !"sysctl".equals(arguments.get(0)) ? line :
            line + "echo " + quoted(last) + " > " + quoted("/etc/sysctl.d/60-belay-" + last.split("=", 2)[0] + ".conf") + OR_FAIL;
    }

    /** The released format also quotes words with a colon or an at sign. */
    private static String quoted(final String word)
    {
        return word.contains(":") || word.contains("@") ? ShellWords.alwaysQuoted(word) : ShellWords.quoted(word);
    }
}
