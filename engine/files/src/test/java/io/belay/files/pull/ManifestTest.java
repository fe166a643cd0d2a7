package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

class ManifestTest
{
    private final Manifest manifest = new Manifest();

    private boolean add(final String name)
    {
        return manifest.apply(PullRig.file(name, new byte[1], "alpha"));
    }

    private List<String> names()
    {
        return manifest.all().stream().map(Announcement::name).toList();
    }

    @Test
    void shouldRejectPathTraversalAndUnportableNames()
    {
        for (final String name : List.of("", "/a", "..", "../a", "a/../b", "a/..", ".", "./a", "a//b", "a/", "a\0b", "a\nb",
            "..\\a", "a\uFFFD", ".belay", ".BELAY/parts/a", "é".repeat(128), "a/".repeat(512) + "a"))
        {
            assertFalse(add(name), name);
        }

        assertEquals(List.of(), names());
    }

    @Test
    void shouldRejectCaseCollisionAndFileDirectoryCollision()
    {
        add("rates/eur.csv");
        add("rates.txt"); // It sorts between the directory and its files.
        for (final String name : List.of("rates/EUR.csv", "rates", "RATES", "rates/eur.csv/old", "Rates/Eur.csv/a/b"))
        {
            assertEquals("conflicts with the published file 'rates/eur.csv': remove that file, or use another name",
                manifest.rejectionReason(PullRig.file(name, new byte[1], "")), name);
        }

        assertNull(manifest.get("RATES/eur.csv"));
        assertFalse(manifest.apply(Announcement.removal("RATES/eur.csv", "")));
        assertTrue(manifest.apply(Announcement.removal("rates/eur.csv", "")));
        assertTrue(add("RATES"));
    }

    @Test
    void shouldKeepAnnouncedNameCollisionsButDetectNewOnes()
    {
        assertTrue(add("Rates/a") && add("rates/b") && add("z\u00FCrich/a") && add("Amélie"));
        final NameConflictDetector spellings = new NameConflictDetector(manifest);

        assertTrue(spellings.add("RATES/c").contains("differs only by case"));
        assertTrue(spellings.add("zu\u0308rich/b").contains("differs only by Unicode normalization"));
        assertTrue(spellings.add("Ame\u0301lie").contains("'Amélie'"));
        List.of("Rates/a", "rates/b", "rates/new", "zurich/a", "new/a").forEach((name) -> assertNull(spellings.add(name), name));
        assertTrue(spellings.add("New/b").contains("'new'"));
    }

    @Test
    void shouldAcceptUnusualButValidNames()
    {
        final List<String> names =
            List.of("...", "..a", ".belayed", "a b", "b/.belay", "c/d/e/f/g.csv", "x".repeat(255), "zürich");
        names.forEach(this::add);

        assertEquals(names, names());
    }

    @Test
    void shouldKeepTheLastAnnouncementOfAName()
    {
        final Announcement last = PullRig.file("a", new byte[2], "beta");
        add("a");
        manifest.apply(last);

        assertEquals(List.of(last), List.copyOf(manifest.all()));
    }
}
