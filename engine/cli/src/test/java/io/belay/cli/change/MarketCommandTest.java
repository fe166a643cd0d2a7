package io.belay.cli.change;

import io.belay.client.Change;
import io.belay.client.MarketInfo;
import io.belay.client.MarketReport;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MarketCommandTest
{
    /** The first letter of a name is its owner. */
    private final MarketRouter router = new MarketRouter(List.of("a", "b"), (node, names) ->
        names.stream().filter((name) -> !name.startsWith(node)).findFirst()
            .map((name) -> new MarketReport(Change.Ending.REFUSED, "run the command at node '" + name.charAt(0) + "'", List.of()))
            .orElseGet(() -> new MarketReport(Change.Ending.DONE, "", names.stream()
                .map((name) -> new MarketInfo(name, MarketInfo.State.OPEN, node, "", 0, List.of(), "")).toList())));

    @Test
    void shouldNotGuessWhatAFileMeans()
    {
        for (final String text : List.of("Symbol\nA\n", "A,100\nB,200\n", "A\nBTC USD\n", "PK\3\4"))
        {
            assertThrows(IllegalArgumentException.class, () -> read(text.getBytes(StandardCharsets.UTF_8)), text);
        }
    }

    @Test
    void shouldReadNamesAsPeopleSaveThem() throws IOException
    {
        for (final String text : List.of("# new\r\n\"A\",\r\n\r\n B/C # last", "A, B/C\n", "A\rB/C"))
        {
            assertEquals(List.of("A", "B/C"), read(("\uFEFF" + text).getBytes(StandardCharsets.UTF_8)));
            assertEquals(List.of("A", "B/C"), read(text.getBytes(StandardCharsets.UTF_16)));
        }
    }

    @Test
    void shouldReportARefusalOnlyIfNothingWasChanged()
    {
        assertEquals(Change.Ending.REFUSED, router.run("a", List.of("c1")).ending());
        assertEquals(Change.Ending.FAILED, router.run("a", List.of("a1", "b1", "c1")).ending());
    }

    @Test
    void shouldFindTheOwnerOfEachMarket()
    {
        assertEquals(List.of("a", "a", "b"),
            router.run("b", List.of("a1", "a2", "b1")).markets().stream().map(MarketInfo::owner).toList());
    }

    private static List<String> read(final byte[] bytes) throws IOException
    {
        return MarketNameList.read(new ByteArrayInputStream(bytes));
    }
}
