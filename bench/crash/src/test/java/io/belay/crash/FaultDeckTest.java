package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import org.junit.jupiter.api.Test;

/**
 * Tests the order in which fault kinds are selected.
 */
class FaultDeckTest
{
    private static final Layout EMBEDDED =
        new Layout(Layout.Driver.EMBEDDED, true, 1, 1000, null, true, "DIRECT", Layout.PeerLossPolicy.STOP);
    private static final Layout SHARED =
        new Layout(Layout.Driver.SHARED, true, 1, 1000, null, false, "DIRECT", Layout.PeerLossPolicy.STOP);
    private static final Layout OWN =
        new Layout(Layout.Driver.OWN, true, 1, 1000, null, true, "DIRECT", Layout.PeerLossPolicy.ARBITER);

    private final Random random = new Random(1);

    private static FaultDeck deckOf(final List<FaultKind> kinds)
    {
        return new FaultDeck(kinds, (kind) -> null);
    }

    private static FaultKind kind(final String name)
    {
        return Faults.ALL.stream().filter((kind) -> name.equals(kind.name())).findFirst().orElseThrow();
    }

    @Test
    void shouldNameEveryKindThatIsSkippedWithTheReason()
    {
        final FaultDeck deck = new FaultDeck(
            List.of(kind("power-both"), kind("kill-owner")),
            (kind) -> kind.name().startsWith("power") ? "needs root" : null);
        assertEquals(Map.of("power-both", "needs root"), deck.skipped());
        assertEquals(kind("kill-owner"), deck.draw(OWN, true, true, random));
        assertEquals(kind("kill-owner"), deck.draw(OWN, true, true, random));
    }

    @Test
    void shouldBeEmptyWhenAllAreSkipped()
    {
        assertTrue(new FaultDeck(List.of(kind("power-both")), (kind) -> "needs root").isEmpty());
    }

    @Test
    void shouldDrawNoKindThatDoesNotApplyToThePair()
    {
        assertFalse(deckOf(List.of(kind("partition-one-way"))).fits(SHARED));
        assertNull(deckOf(List.of(kind("partition-one-way"))).draw(SHARED, true, true, random));
        assertNull(deckOf(List.of(kind("mistake-two-owners"))).draw(OWN, false, false, random));
    }

    @Test
    void shouldRepeatNoKindWhileOthersNeedAnotherLayout()
    {
        final FaultDeck deck = deckOf(List.of(kind("partition-one-way"), kind("kill-driver"), kind("kill-coordinator")));
        assertTrue(deck.fits(EMBEDDED));
        assertFalse(deck.isDealtOut());
        assertEquals(kind("partition-one-way"), deck.draw(EMBEDDED, true, true, random));
        assertFalse(deck.fits(EMBEDDED));
        assertNull(deck.draw(EMBEDDED, true, true, random));
        assertFalse(deck.isDealtOut());

        assertTrue(deck.fits(SHARED));
        assertFalse(deck.fits(SHARED, EMBEDDED), "that layout has no coordinator");
        assertTrue(deck.fits(OWN, EMBEDDED));
        deck.draw(OWN, true, true, random);
        deck.draw(OWN, true, true, random);
        assertTrue(deck.isDealtOut());
        assertTrue(deck.fits(EMBEDDED));
    }

    @Test
    void shouldDrawEveryKindBeforeRepeatingAny()
    {
        final FaultDeck deck = deckOf(Faults.ALL);
        for (int round = 0; round < 3; round++)
        {
            final Set<String> names = new HashSet<>();
            for (int i = 0; i < Faults.ALL.size(); i++)
            {
                names.add(deck.draw(OWN, true, true, random).name());
            }

            assertEquals(Faults.ALL.size(), names.size());
        }
    }

    @Test
    void shouldDrawAKindAsOftenAsItIsNamed()
    {
        final Settings settings =
            new Settings(
                1, 1, 1, 1, List.of("kill", "kill-owner", "power-one"), Path.of("unused"), null, false, false, false, 0);
        assertEquals(2, settings.turns("kill-owner"));
        assertEquals(1, settings.turns("kill-both"));
        assertEquals(0, settings.turns("power-both"));
        final FaultKind often = kind("kill-owner");
        final FaultDeck deck = deckOf(List.of(often, often, kind("kill-client")));
        for (int i = 0; i < 3; i++)
        {
            final List<FaultKind> dealt = List.of(
                deck.draw(OWN, true, true, random), deck.draw(OWN, true, true, random), deck.draw(OWN, true, true, random));
            assertEquals(2, Collections.frequency(dealt, often));
        }
    }

    @Test
    void shouldDrawAPostponedKindFirst()
    {
        final FaultDeck deck = deckOf(List.of(kind("mistake-two-owners"), kind("kill-owner"), kind("kill-client")));
        final Set<String> names = new HashSet<>();
        names.add(deck.draw(OWN, false, false, random).name());
        names.add(deck.draw(OWN, false, false, random).name());
        assertEquals(Set.of("kill-owner", "kill-client"), names);
        assertEquals(kind("mistake-two-owners"), deck.draw(OWN, true, true, random));
    }

    @Test
    void shouldDrawAKindAgainThatHadNoEffect()
    {
        final FaultKind owner = kind("kill-owner");
        final FaultDeck deck = deckOf(List.of(owner, kind("kill-client")));
        deck.draw(OWN, true, true, random);
        deck.draw(OWN, true, true, random);
        deck.putBack(owner);
        assertEquals(owner, deck.draw(OWN, true, true, random));
    }

    @Test
    void shouldDrawTheSameOrderForTheSameSeed()
    {
        final Random twin = new Random(1);
        final FaultDeck deck = deckOf(Faults.ALL);
        final FaultDeck other = deckOf(Faults.ALL);
        for (int i = 0; i < 100; i++)
        {
            assertEquals(deck.draw(OWN, true, true, random), other.draw(OWN, true, true, twin));
        }
    }
}
