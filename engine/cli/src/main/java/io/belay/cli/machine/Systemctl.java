package io.belay.cli.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs {@code systemctl} and {@code journalctl}. Tests replace it. */
class Systemctl
{
    /**
     * Runs a command, and returns its output.
     *
     * @throws IOException with that output if the command fails.
     */
    String run(final List<String> arguments) throws IOException
    {
        if (!Files.isDirectory(Path.of("/run/systemd/system")))
        {
            throw new IOException("systemd is not running on this machine: omit --systemd");
        }

        return execute(Stream.concat(Stream.of("systemctl", "--no-ask-password"), arguments.stream()).toList());
    }

    /** Returns the last message that a unit's program has logged since the given time. */
    Optional<String> lastMessage(final String unit, final Instant since)
    {
        try
        {
            return execute(List.of("journalctl", "--output=cat", "--unit=" + unit, "--since=@" + since.getEpochSecond())).lines()
                .map(SupervisedService::messageIn).flatMap(Optional::stream)
                .reduce((earlier, later) -> later);
        }
        catch (final IOException ex)
        {
            return Optional.of("its log cannot be read: " + ex.getMessage());
        }
    }

    private static String execute(final List<String> command) throws IOException
    {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream in = process.getInputStream())
        {
            final String output = new String(in.readAllBytes(), UTF_8).strip();
            if (0 != process.onExit().join().exitValue())
            {
                throw new IOException("'" + String.join(" ", command) + "' failed: " + output);
            }

            return output;
        }
    }

    /** Runs a command on units, unless there are none. */
    final void runOn(final String command, final Collection<String> units) throws IOException
    {
        if (!units.isEmpty())
        {
            run(Stream.concat(Stream.of(command), units.stream()).toList());
        }
    }

    final String property(final String unit, final String name) throws IOException
    {
        return run(List.of("show", "--value", "--property=" + name, unit));
    }

    /** Returns the value that a unit and its drop-in files give an environment variable, or null. */
    final String variable(final String unit, final String name) throws IOException
    {
        final Matcher value = Pattern.compile("\"" + name + "=([^\"]*)\"|(?<!\\S)" + name + "=(\\S*)")
            .matcher(property(unit, "Environment"));

        return value.find() ? Objects.requireNonNullElse(value.group(1), value.group(2)) : null;
    }
}
