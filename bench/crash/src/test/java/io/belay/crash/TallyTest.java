package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

class TallyTest
{
    @Test
    void shouldListFaultsThatWereDoneOrSkipped()
    {
        final Tally tally = new Tally(7, Map.of("kill-standby", "needs root"));
        tally.done().put("kill-owner", 12);

        assertEquals(List.of(
            "fault                        done",
            "kill-owner                     12",
            "kill-standby                    0  skipped: needs root",
            "all                            12",
            "processes killed                0"),
            tally.table().subList(0, 5));
    }

    @Test
    void shouldWriteOneLineOfJson()
    {
        final Tally tally = new Tally(7, Map.of("kill-standby", "needs \"root\""));
        tally.done().put("kill-owner", 12);

        assertEquals(
            "{\"seed\":7,\"rounds\":0,\"ms\":0,\"faults\":{\"kill-owner\":12},\"killed\":0," +
            "\"skipped\":{\"kill-standby\":\"needs \\\"root\\\"\"},\"acknowledged\":0,\"refused\":0,\"unknown\":0," +
            "\"violations\":{\"lost\":0,...},\"found\":[]}",
            tally.json().replaceFirst("(\"lost\":0,)[^}]+", "$1..."));
    }
}
