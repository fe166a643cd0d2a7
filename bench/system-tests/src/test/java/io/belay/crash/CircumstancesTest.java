package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each kind of process in each ordinary circumstance: trading goes on, or somebody says what is wrong; and when it has passed,
 * all goes on without a command. {@code -Dbelay.test.circumstances=all} tries all of them, for the time that their names say.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CircumstancesTest
{
    /** "all", or the names of some, which are then over sooner. */
    private static final String CHOICE = System.getProperty("belay.test.circumstances", "");
    private static final int STEPS = "all".equals(CHOICE) ? 3 : 1;
    /** Whoever waits for longer wants to be told why. */
    private static final long SILENT_MS = 5_000;
    /** One of each kind of process. */
    private static final Map<SitePart, String> KINDS = new LinkedHashMap<>();
    private static final List<Cell> QUICK = List.of(
        new Cell(Circumstance.HANGING_DISK, SitePart.ALPHA), // All were started together by then.
        new Cell(Circumstance.STOPPED, SitePart.C1));

    static
    {
        KINDS.put(SitePart.DRIVER, "driver");
        KINDS.put(SitePart.ALPHA, "node");
        KINDS.put(SitePart.C1, "coordinator");
        KINDS.put(SitePart.READER, "reader");
        KINDS.put(SitePart.SERVER, "`serve`");
        KINDS.put(SitePart.TRADER, "client");
    }

    /** Of all cells. */
    @TempDir
    private static Path directory;

    private final Map<Circumstance, Map<SitePart, String>> table = new EnumMap<>(Circumstance.class);
    private Site site;
    private int siteCount;

    /** One process in one circumstance. */
    record Cell(Circumstance circumstance, SitePart part)
    {
        @Override
        public String toString()
        {
            return (circumstance.isForAll() ? "all" : KINDS.get(part)) + ", " + circumstance;
        }
    }

    static List<Cell> cells()
    {
        if (CHOICE.isEmpty())
        {
            return QUICK;
        }

        final List<Cell> all = new ArrayList<>();
        for (final Circumstance circumstance :
            "all".equals(CHOICE) ? List.of(Circumstance.values()) :
            Stream.of(CHOICE.split(",", -1)).map(Circumstance::valueOf).toList())
        {
            KINDS.keySet().stream().filter(circumstance::concerns).limit(circumstance.isForAll() ? 1 : KINDS.size())
                .forEach((part) -> all.add(new Cell(circumstance, part)));
        }

        return all;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    void shouldGoOnByItselfOnceItHasPassed(final Cell cell) throws Exception
    {
        final String whyNot = Site.whyNot();
        assumeTrue(null == whyNot, () -> "a site of its own: " + whyNot);
        assumeTrue(null == cell.circumstance().whyNot(), () -> cell + ": " + cell.circumstance().whyNot());
        if (null == site)
        {
            site = Site.start(directory.resolve("site-" + ++siteCount));
        }

        boolean isWell = false;
        try
        {
            site.awaitWell();
            final Map<SitePart, Integer> marks = site.marks();
            final long startNs = System.nanoTime();
            cell.circumstance().happen(site, cell.part(), STEPS);
            final long pauseMs = site.longestPauseMs(startNs);
            final List<String> complaints = site.complaints(marks);
            note(cell, pauseMs, complaints);
            assertFalse(isSilent(cell, pauseMs) && complaints.isEmpty(), () -> "no word for " + pauseMs + " ms: " + site);
            site.awaitWell();
            site.assertNothingIsLost();
            isWell = true;
        }
        finally
        {
            if (!isWell)
            {
                end(); // What comes next gets a site that is well.
            }
        }
    }

    /** A client that is away itself sends nothing, and nobody else knows why. */
    private static boolean isSilent(final Cell cell, final long pauseMs)
    {
        return pauseMs > SILENT_MS && SitePart.TRADER != cell.part();
    }

    private void note(final Cell cell, final long pauseMs, final List<String> complaints)
    {
        table.computeIfAbsent(cell.circumstance(), (circumstance) -> new LinkedHashMap<>())
            .put(cell.part(), isSilent(cell, pauseMs) ? "says why" : "goes on");
        System.out.println(cell + ": longest pause of trading " + pauseMs + " ms");
        complaints.forEach((line) -> System.out.println("  " + line));
    }

    private void end()
    {
        CloseHelper.close(site);
        site = null;
    }

    @AfterAll
    void printTable()
    {
        end();
        System.out.println("| | " + String.join(" | ", KINDS.values()) + " |");
        table.forEach((circumstance, row) -> System.out.println("| " + circumstance + " | " + String.join(" | ",
            KINDS.keySet().stream().map((part) -> row.getOrDefault(
                circumstance.isForAll() ? SitePart.DRIVER : part, "")).toList()) + " |"));
    }
}
