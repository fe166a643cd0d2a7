package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.files.cold.RecoveryPoint.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdTierStatusTest
{
    private static final ColdTierStatus SAMPLE = new ColdTierStatus(1_800_000_000_000L, 60_000, true, " not # listed", Map.of(
        "BTC-USD", new RecoveryPoint(State.OK, Long.MAX_VALUE, 1_799_999_990_000L, 1_799_999_995_000L, ""),
        "a=b: c", new RecoveryPoint(State.BROKEN, 0, 0, 0, " two  spaces\n#end\nmarket.X=OK 1 1 0 \\ Z\u00fcrich \u20ac "),
        "XETR.DE000.1", new RecoveryPoint(State.CONFLICT, 0, 0, 0, "two histories")));

    @TempDir
    Path directory;

    private Path file()
    {
        return directory.resolve(ColdTierStatus.FILE);
    }

    @Test
    void shouldDistinguishAnAbsentFileFromAnUnreadableOne() throws IOException
    {
        assertNull(ColdTierStatus.read(directory));

        Files.createDirectory(file());
        assertThrows(IOException.class, () -> ColdTierStatus.read(directory));
    }

    @Test
    void shouldRefuseACorruptFileAndNameIt() throws IOException
    {
        for (final String text : List.of("", "\0\0\0\0", "\n#end\n", "written=x\ninterval=1\n#end\n", "a=\\u12\n#end\n"))
        {
            Files.writeString(file(), text);
            final IOException error = assertThrows(IOException.class, () -> ColdTierStatus.read(directory), text);
            assertTrue(error.getMessage().startsWith(file() + " is corrupt"), error::getMessage);
        }
    }

    @Test
    void shouldRefuseAFileThatIsTruncatedAnywhere() throws IOException
    {
        SAMPLE.write(directory);
        final String text = Files.readString(file(), ISO_8859_1);
        for (int length = 0; length < text.length(); length++)
        {
            final String part = text.substring(0, length);
            assertThrows(IllegalArgumentException.class, () -> ColdTierStatus.parse(part), part);
        }
    }

    @Test
    void shouldReadWhatWasWritten() throws IOException
    {
        Files.writeString(directory.resolve(ColdTierStatus.FILE + ".new"), "left by a killed process\n".repeat(100));
        SAMPLE.write(directory);

        assertEquals(SAMPLE, ColdTierStatus.read(directory));
        assertArrayEquals(new String[]{ColdTierStatus.FILE}, directory.toFile().list());
    }

    /** This text also pins the format, which other versions read. */
    @Test
    void shouldReadAFileOfALaterVersionAndLoseOnlyTheMarketsItCannotUnderstand()
    {
        final ColdTierStatus status = ColdTierStatus.parse("""
            written=5
            interval=6
            running=true
            later=key
            market.A=OK 7 8 9 access denied
            market.B=FROZEN 7 8 9 why
            market.C=OK 7
            #end
            """);

        assertEquals(new ColdTierStatus(5, 6, true, "", status.markets()), status);
        assertEquals(new RecoveryPoint(State.OK, 7, 8, 9, "access denied"), status.markets().get("A"));
        assertEquals(State.UNKNOWN, status.markets().get("B").state());
        assertEquals(State.UNKNOWN, status.markets().get("C").state());
    }

    @Test
    void shouldShortenALongReasonAndKeepItsRemedy() throws IOException
    {
        final String reason = "the server says " + "x".repeat(100_000) + "; renew the keys";
        new ColdTierStatus(1, 1, true, reason, Map.of("A", RecoveryPoint.unknown(reason))).write(directory);

        assertTrue(Files.size(file()) < 1_500);
        assertTrue(ColdTierStatus.read(directory).markets().get("A").reason().matches("the server .*x; renew the keys"));
    }

    @Test
    void shouldNeverShowAReaderAPartialOrAbsentFile() throws IOException
    {
        SAMPLE.write(directory);
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Void> reader = CompletableFuture.runAsync(() ->
        {
            do
            {
                assertEquals(SAMPLE, assertDoesNotThrow(() -> ColdTierStatus.read(directory)));
            }
            while (!isDone.get());
        });
        try
        {
            for (int i = 0; i < 200; i++)
            {
                SAMPLE.write(directory);
            }
        }
        finally
        {
            isDone.set(true);
        }

        reader.join();
    }
}
