package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.support.child.Jvm;

/** Runs the packaged example programs as the manual describes. Each is killed once and started again. */
final class Examples
{
    private static final String MARKET = "BTC-USD";
    private static final Pattern BYTES = Pattern.compile("\"bytes\":\"([^\"]*)\"");
    /** The output for this many orders overflows a pipe, so no program can finish before it is killed. */
    private static final int ORDER_COUNT = 3_000;
    private static final int ORDERS_BEFORE_KILL = 100;
    /** The most orders that a killed trading process can have logged without any node having them: one window, plus one. */
    private static final int UNSENT_COUNT = 65;

    private final Path home;
    private final Path folder;
    private final Path driver;

    Examples(final Path home, final Path folder, final Path driver)
    {
        this.home = home;
        this.folder = folder;
        this.driver = driver;
    }

    /**
     * Runs the trading process through a failover. It starts as if an earlier run had been killed with the most unsent orders.
     *
     * @param alpha the owner's process, which is killed.
     * @param earlier the frames that the market already has.
     */
    void runThroughTheDeathOf(final Process alpha, final List<String> earlier) throws IOException, InterruptedException
    {
        Files.write(folder.resolve("orders"), orders(UNSENT_COUNT));
        final String sums = folder.resolve("sums").toString();
        final Process reader = start("ApplyingReader", "fanout", sums);
        final Process trader = startTrading("alpha");
        try (BufferedReader orders = trader.inputReader(StandardCharsets.UTF_8);
            BufferedReader totals = reader.inputReader(StandardCharsets.UTF_8))
        {
            awaitLine(orders, "order " + ORDERS_BEFORE_KILL + " is on 2 disks, .*");
            awaitLine(totals, "[1-9][0-9]* frames, .*");
            alpha.destroyForcibly().waitFor();
            awaitLine(orders, "order [0-9]+ is on 1 disks, .*");
        }
        finally
        {
            trader.destroyForcibly().waitFor();
            reader.destroyForcibly().waitFor();
        }

        final Process again = startTrading("beta");
        final String traderOutput = new String(again.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, again.waitFor(), traderOutput);

        final Process elsewhere = startTrading("beta", "others");
        final String refusal = new String(elsewhere.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, elsewhere.waitFor(), refusal);
        assertTrue(refusal.contains("has " + ORDER_COUNT + " orders of client id 4711, but "), refusal);

        final List<String> frames = Stream.concat(earlier.stream(), orders(ORDER_COUNT).stream()).toList();
        assertEquals(frames, framesRead(frames.size()));
        awaitTotals(sums, frames.size() + " frames, " + frames.stream().mapToInt(String::length).sum() + " bytes");
    }

    private static List<String> orders(final int count)
    {
        return IntStream.rangeClosed(1, count).mapToObj((number) -> "order " + number).toList();
    }

    private Process startTrading(final String node) throws IOException
    {
        return startTrading(node, "orders");
    }

    private Process startTrading(final String node, final String file) throws IOException
    {
        return start("TradingProcess", "client", node, MARKET, folder.resolve(file).toString(), "" + ORDER_COUNT);
    }

    private void awaitTotals(final String sums, final String end) throws IOException, InterruptedException
    {
        final Process reader = start("ApplyingReader", "fanout", sums);
        try (BufferedReader totals = reader.inputReader(StandardCharsets.UTF_8))
        {
            awaitLine(totals, end);
        }
        finally
        {
            reader.destroyForcibly().waitFor();
        }
    }

    private List<String> framesRead(final int count) throws IOException
    {
        final Process read = PackageTest.withoutClassArchive(new ProcessBuilder(home.resolve("bin/belay").toString(), "read",
            "--aeron-dir", driver.toString(), "--market", MARKET, "--all", "--limit", "" + count, "--format", "json"))
            .redirectErrorStream(true).start();

        return BYTES.matcher(new String(read.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).results()
            .map((found) -> found.group(1)).toList();
    }

    private static void awaitLine(final BufferedReader output, final String regex) throws IOException
    {
        final StringBuilder printed = new StringBuilder();
        for (String line = output.readLine(); null == line || !line.matches(regex); line = output.readLine())
        {
            assertNotNull(line, () -> "the program exited before it printed '" + regex + "':\n" + printed);
            printed.append(line).append('\n');
        }
    }

    /** Starts an example with only one jar on its class path, as the manual describes. */
    private Process start(final String program, final String jar, final String... args) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of(
            Jvm.JAVA,
            "--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED", "-cp", jar(jar).toString(),
            home.resolve("examples").resolve(program + ".java").toString(), driver.toString()));
        command.addAll(1, Jvm.QUICK_START_FLAGS);
        command.addAll(List.of(args));

        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private Path jar(final String name) throws IOException
    {
        try (Stream<Path> jars = Files.list(home.resolve("lib")))
        {
            return jars.filter((jar) -> jar.getFileName().toString().startsWith("belay-" + name + "-")).findAny().orElseThrow();
        }
    }
}
