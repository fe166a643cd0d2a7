package io.belay.bench.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LobsterFileTest
{
    private static final String GOOD = "34200.5,1,11,18,5853300,1\n";

    private static final String CLEAN = "34200.004241176,1,16113575,18,5853300,1\n34200.5,3,16113575,18,5853300,-1";

    @TempDir
    private Path directory;

    private final OrderEvent event = new OrderEvent();

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "Time,Type,Order ID,Size,Price,Direction | column 1 (time): 'Time' is not a time in seconds",
        "123456789012,1,11,18,5853300,1 | column 1 (time): '123456789012' is not a time",
        "34200.1,1,11,18,5853300 | 5 columns instead of 6",
        "34200.1,1,11,18,5853300,1,7 | 7 columns instead of 6",
        "34200.,1,11,18,5853300,1 | column 1 (time): '34200.' is not a time",
        "2012-06-21 09:30:01,1,11,18,5853300,1 | column 1 (time): '2012-06-21 09:30:01' is not a time in seconds",
        "3.42E+04,1,11,18,5853300,1 | column 1 (time): '3.42E+04' may have been rounded by scientific notation",
        "34200.0042411761,1,11,18,5853300,1 | with at most 9 decimals",
        "34199,1,11,18,5853300,1 | is earlier than the time of the previous event",
        "999999999,1,11,18,5853300,1 | seconds after midnight",
        "34201,8,11,18,5853300,1 | column 2 (type): '8' is not in the range 1 to 7",
        "34201,0,11,18,5853300,1 | column 2 (type): '0' is not in the range 1 to 7",
        "34201,1,0,18,5853300,1 | column 3 (order id): '0' is not in the range 1",
        "34201,1,x,18,5853300,1 | column 3 (order id): 'x' is not an integer",
        "34201,1,1.61136E+07,18,5853300,1 | column 3 (order id): '1.61136E+07' may have been rounded by scientific notation",
        "34201,1,9999999999999999999,18,5853300,1 | column 3 (order id): '9999999999999999999' is not an integer",
        "34201,1,11,0,5853300,1 | column 4 (size): '0' is not in the range 1",
        "34201,1,11,-5,5853300,1 | column 4 (size): '-5' is not in the range 1",
        "34201,1,11,2147483648,5853300,1 | column 4 (size): '2147483648' is not in the range 1",
        "34201,1,11,1.000,5853300,1 | column 4 (size): '1.000' may contain thousands separators",
        "34201,1,11,18,5 853 300,1 | column 5 (price): '5 853 300' may contain thousands separators",
        "34201,1,11,18,-1,1 | column 5 (price): '-1' is not in the range 1",
        "34201,7,0,0,2,-1 | column 5 (price): '2' is not in the range -1 to 1",
        "34201,1,11,18,5853300.5,1 | column 5 (price): '5853300.5' is not an integer",
        "34201,1,11,18,5853300,0 | column 6 (direction): '0' is neither",
        "34201,1,11,18,5853300,2 | column 6 (direction): '2' is not in the range -1 to 1",
        "34201,1,\u001B[2J,18,5853300,1 | column 3 (order id): '\\u001b[2J' is not an integer"})
    void shouldNameFileLineAndColumnWhenALineIsWrong(final String line, final String expected) throws IOException
    {
        assertRefused(GOOD + line + "\n", ": line 2", expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "time,type,size,order id,price,direction | : line 1, column 3 (order id): 'size' is the heading of this column",
        "PK\u0003\u0004! | : line 1: not a LOBSTER message file",
        "\"34200.5 | a quote is not closed",
        "1 | : line 1: 1 columns instead of 6"})
    void shouldRejectInvalidHeader(final String line, final String expected) throws IOException
    {
        assertRefused(line + "\n" + GOOD.repeat(10_000), "", expected);
    }

    private void assertRefused(final String text, final String place, final String expected) throws IOException
    {
        final Path file = write(text);
        final LobsterFormatException ex =
            assertThrows(LobsterFormatException.class, () -> LobsterFile.read(file));
        assertTrue(ex.getMessage().startsWith(file + place), ex.getMessage());
        assertTrue(ex.getMessage().contains(expected), ex.getMessage());
    }

    private static List<String> savedForms()
    {
        final String header = "Time,Type,Order ID,Size,Price,Direction\n";
        final String commas = CLEAN.replace(',', ';').replace('.', ',');

        return List.of(
            CLEAN,
            header + CLEAN,
            "AAPL; 2012-06-21\n\n" + header.replace(',', ';') + commas,
            CLEAN.replace(',', ';'),
            CLEAN.replace(',', '\t'),
            '"' + CLEAN.replace(",", "\",\"").replace("\n", "\"\n\"") + '"',
            '"' + commas.replace(",", ".").replace(";", "\", \"").replace("\n", "\"\n\"") + '"',
            " " + CLEAN.replace(",", ", ").replace("\n", "\u00A0\n"),
            CLEAN.replace("\n", ",\n") + ",,",
            "\n" + CLEAN.replace("\n", "\n  \n\n,,,,,\n") + "\n\n,,,,,\n",
            CLEAN.replace("\n", "\r\n"),
            CLEAN.replace("\n", "\r"),
            CLEAN.replace("34200.004241176", "3.4200004241176E+04").replace("5853300", "5.853300e6"),
            CLEAN.replace(",18,", ",18.0,").replace(",1\n", ",+1\n"),
            CLEAN.replace(",-1", ",\u22121"));
    }

    @ParameterizedTest
    @MethodSource("savedForms")
    void shouldReadTheSameEventsInWhateverFormTheyWereSaved(final String text) throws IOException
    {
        final LobsterFile clean = LobsterFile.read(write(CLEAN));
        for (final String charset : new String[]{"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
        {
            for (final String mark : "UTF-8".equals(charset) ? new String[]{"", "\uFEFF"} : new String[]{""})
            {
                final Path path = Files.write(directory.resolve("saved.csv"), (mark + text).getBytes(Charset.forName(charset)));
                final LobsterFile file = LobsterFile.read(path);
                assertEquals(clean.count(), file.count(), charset);
                assertEquals(clean.count(), LobsterFile.count(path), charset);
                for (int i = 0; i < clean.count(); i++)
                {
                    assertEquals(clean.event(i, event).toString(), file.event(i, event).toString(), charset);
                }
            }
        }
    }

    @Test
    void shouldRefuseWhenThereIsNoEvent() throws IOException
    {
        final Path file = write("");

        assertThrows(LobsterFormatException.class, () -> LobsterFile.read(file));
    }

    @Test
    void shouldFailWhenThereIsNoFile()
    {
        assertThrows(NoSuchFileException.class, () -> LobsterFile.read(directory.resolve("none")));
    }

    @Test
    void shouldKeepEachFieldWhenLinesAreGood() throws IOException
    {
        final LobsterFile file = LobsterFile.read(write("""
            34200.00426064,1,16113584,18,5853200,1\r
            34200.00426064,5,0,100,5854900,-1\r
            34260,7,-1,0,-1,-1"""));

        assertEquals(3, file.count());
        assertEquals(59_995_739_360L, file.durationNs());
        assertEquals(16113584, file.orderIdMax());
        assertEquals("OrderEvent{number=0 timeNs=34200004260640 type=1 orderId=16113584 size=18 price=5853200 " +
            "direction=1}", file.event(0, event).toString());
        assertEquals("OrderEvent{number=0 timeNs=34200004260640 type=5 orderId=0 size=100 price=5854900 " +
            "direction=-1}", file.event(1, event).toString());
        assertEquals("OrderEvent{number=0 timeNs=34260000000000 type=7 orderId=-1 size=0 price=-1 direction=-1}",
            file.event(2, event).toString());
    }

    private Path write(final String text) throws IOException
    {
        return Files.writeString(directory.resolve("orders.csv"), text, StandardCharsets.UTF_8);
    }
}
