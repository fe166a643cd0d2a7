package io.belay.bench.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A packaged systemd unit, which a test starts under a root directory other than {@code /}. */
record InstalledUnit(Path root, Path program, List<String> lines)
{
    static InstalledUnit read(final Path file, final Path root, final Path program) throws IOException
    {
        return new InstalledUnit(root, program, Files.readAllLines(file));
    }

    /** Returns the command that systemd would run, with its paths moved under the root. */
    ProcessBuilder process(final String instance)
    {
        final List<String> command = new ArrayList<>();
        for (final String word : value("ExecStart").split(" ", -1))
        {
            command.add(command.isEmpty() ? program.toString() : below(word));
        }

        final ProcessBuilder process = new ProcessBuilder(command);
        for (final String assignment : value("Environment").replace("%i", instance).split(" ", -1))
        {
            final int equals = assignment.indexOf('=');
            if (equals > 0)
            {
                process.environment().put(assignment.substring(0, equals), below(assignment.substring(equals + 1)));
            }
        }

        return process;
    }

    /** Returns the unit with the program's full path, because systemd's verification requires the program to exist. */
    String textWithProgram()
    {
        return String.join("\n", lines).replace("\nExecStart=belay ", "\nExecStart=" + program + " ")
            .replace("\nExecReload=belay ", "\nExecReload=" + program + " ") + "\n";
    }

    private String value(final String key)
    {
        return lines.stream().filter((line) -> line.startsWith(key + "=")).findFirst()
            .map((line) -> line.substring(key.length() + 1)).orElse("");
    }

    private String below(final String word)
    {
        return word.startsWith("/") ? root + word : word;
    }
}
