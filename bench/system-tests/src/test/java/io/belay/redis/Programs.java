package io.belay.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs Redis's tools and Python. {@code scripts/test} installs them; a test that needs a missing one is skipped. */
final class Programs
{
    /** The interpreter that sees the modules of Debian's packages. */
    static final String PYTHON = "/usr/bin/python3";

    private Programs()
    {
    }

    /** Finds a program of Redis or Valkey on the path, by its name without the prefix: "cli", for example. */
    static Path tool(final String name)
    {
        final Optional<Path> found = Stream.of("redis-", "valkey-")
            .flatMap((prefix) -> Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map((directory) -> Path.of(directory, prefix + name)))
            .filter(Files::isExecutable).findFirst();
        assumeTrue(found.isPresent(), "redis-" + name + " is not installed");

        return found.orElseThrow().toAbsolutePath();
    }

    /** Returns the command line of a tool that connects to a gateway. */
    static List<String> tool(final String name, final RedisGateway gateway, final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of(tool(name).toString(), "-h", host(gateway), "-p", port(gateway)));
        command.addAll(List.of(arguments));

        return command;
    }

    /** Returns the command line of a script among the resources, whose arguments are the gateway's host and port. */
    static List<String> python(final String script, final RedisGateway gateway) throws IOException
    {
        assumeTrue(Files.isExecutable(Path.of(PYTHON)), PYTHON + " is not installed");
        try (InputStream source = Programs.class.getResourceAsStream(script))
        {
            return List.of(PYTHON, "-c", new String(source.readAllBytes(), ISO_8859_1), host(gateway), port(gateway));
        }
    }

    static boolean isOnPath(final String program)
    {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch((directory) -> Files.isExecutable(Path.of(directory, program)));
    }

    static void assumeRedisPy() throws IOException, InterruptedException
    {
        assumeTrue(Files.isExecutable(Path.of(PYTHON)) && 0 == new ProcessBuilder(
            PYTHON, "-c", "import importlib.util, sys; sys.exit(not importlib.util.find_spec('redis'))").start().waitFor(),
            "python3-redis is not installed");
    }

    static String host(final RedisGateway gateway)
    {
        return gateway.address().getAddress().getHostAddress();
    }

    private static String port(final RedisGateway gateway)
    {
        return Integer.toString(gateway.address().getPort());
    }

    /** Runs a program, which must succeed, and returns its standard output and error. */
    static String run(final Path directory, final List<String> command, final String input)
        throws IOException, InterruptedException
    {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile())
            .redirectInput(Files.writeString(directory.resolve("input"), input, ISO_8859_1).toFile());
        builder.environment().keySet().removeAll(List.of("REDISCLI_AUTH", "VALKEYCLI_AUTH"));
        final Process process = builder.start();
        try
        {
            final boolean hasEnded = process.waitFor(RespClient.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            final String text = Files.readString(output, ISO_8859_1);
            assertTrue(hasEnded, () -> command.get(0) + " has not ended: " + text);
            assertEquals(0, process.exitValue(), text);

            return text;
        }
        finally
        {
            process.destroyForcibly();
        }
    }
}
