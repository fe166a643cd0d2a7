package io.belay.cli.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DriverCommandTest
{
    @TempDir
    private Path folder;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void shouldExitWithUsageErrorOnUnknownProfile()
    {
        assertEquals(2, execute("--profile", "fast"));
        assertTrue(err.toString().contains("dev, frugal, low-latency or throughput"), err::toString);
    }

    @Test
    void shouldTreatAMalformedValueAsAUsageError()
    {
        for (final String setting : new String[]{
            "belay.compiler.priority=LOW", "belay.cpu.driver.sender=abc", "belay.driver.offload=no"})
        {
            assertEquals(2, execute("--dir", folder.resolve("driver").toString(), "-D" + setting));
            assertTrue(err.toString().contains(setting), err::toString);
        }
    }

    @Test
    void shouldUseProfileFromNodeFileUnlessOverridden() throws IOException
    {
        final String file = Files.writeString(folder.resolve("belay.properties"), "belay.driver.profile=FRUGAL\n").toString();

        assertEquals(0, execute("--print-config", file));
        assertTrue(out.toString().contains(" # profile frugal"), out::toString);

        out.getBuffer().setLength(0);
        assertEquals(0, execute("--print-config", "--profile", "dev", file));
        assertFalse(out.toString().contains(" # profile frugal"), out::toString);

        out.getBuffer().setLength(0);
        assertEquals(0, execute("--print-config", "-Dbelay.driver.profile=frugal"));
        assertTrue(out.toString().contains(" # profile frugal"), out::toString);
        assertEquals("", err.toString());
    }

    @Test
    void shouldFailPreconditionWhenFileIsMissing()
    {
        assertEquals(6, execute("--dir", folder.resolve("driver").toString(), "missing.properties"));
        assertTrue(err.toString().contains("missing.properties"), err::toString);
        assertEquals("", out.toString());
    }

    @Test
    void shouldPrintEveryKeyWithItsOrigin() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("prod.properties"), "aeron.mtu.length=1504\n");

        assertEquals(0, execute("--print-config", "-Daeron.ipc.mtu.length=4096", file.toString()));

        assertEquals("aeron.mtu.length=1504 # file " + file, line("aeron.mtu.length="));
        assertEquals("aeron.ipc.mtu.length=4096 # -D", line("aeron.ipc.mtu.length="));
        assertEquals("aeron.threading.mode=SHARED # profile " + DriverProfile.ofMachine(), line("aeron.threading.mode="));
        assertEquals("aeron.max.resend=16 # default", line("aeron.max.resend="));
        assertTrue(line("aeron.dir=").endsWith(" # default"), line("aeron.dir="));
    }

    @Test
    void shouldStartFromPrintedConfiguration() throws IOException
    {
        final Path odd = Files.writeString(folder.resolve("odd.properties"),
            "aeron.term.buffer.sparse.file=True\naeron.driver.resolver.name=a \\# b\naeron.shared.idle.strategy=\n");
        assertEquals(0, execute("--print-config", odd.toString()));
        final String first = out.toString();
        assertEquals("aeron.term.buffer.sparse.file=true # file " + odd, line("aeron.term.buffer.sparse.file="));

        out.getBuffer().setLength(0);
        final Path printed = Files.writeString(folder.resolve("printed.properties"), first);
        assertEquals(0, execute("--print-config", printed.toString()));
        assertEquals(withoutOrigin(first), withoutOrigin(out.toString()));
        assertFalse(err.toString().contains("has no effect"), err::toString);

        final DriverConfig config = DriverConfig.of(DriverProfile.DEV)
            .withFile(printed.toString()).withDirectory(folder.resolve("driver").toString());
        try (BelayDriver driver = BelayDriver.launch(config))
        {
            assertEquals(config.directory(), driver.aeronDirectoryName());
        }
    }

    private static String withoutOrigin(final String text)
    {
        return text.replaceAll(" +# .*", "");
    }

    @Test
    void shouldPrintJsonWhenAskedTo() throws IOException
    {
        final Path file = Files.writeString(
            folder.resolve("odd.properties"), "aeron.driver.resolver.name=a\"b\\\\c\\u0001\n");

        assertEquals(0, execute("--print-config", "--format", "json", file.toString()));

        final String json = out.toString();
        assertTrue(json.contains(
            "{\"key\":\"aeron.driver.resolver.name\",\"value\":\"a\\\"b\\\\c\\u0001\",\"origin\":\"file " + file +
            "\"}"), json);
    }

    private int execute(final String... args)
    {
        return new CommandLine(new DriverCommand())
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args);
    }

    private String line(final String start)
    {
        return out.toString().lines()
            .filter((line) -> line.startsWith(start))
            .map((line) -> line.replaceAll(" +", " "))
            .findFirst()
            .orElse("no line starts with " + start);
    }
}
