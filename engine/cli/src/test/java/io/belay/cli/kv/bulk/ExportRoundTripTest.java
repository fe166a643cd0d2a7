package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.belay.cli.journal.print.CsvRows;
import io.belay.cli.kv.ScanOutput;
import io.belay.clock.Hlc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports rows to a file and reads them back, without a store. */
class ExportRoundTripTest
{
    private static final long EXPIRY = Hlc.parse("2999-11-21T09:30:00.125Z+7");
    private static final List<String> AWKWARD_TEXTS = List.of(
        "=1+1", "+1", "-5", "@SUM(A1)", "\t=1", "\r=1", "\n=1", " =1", "a;=1", "a,=1", "\uFF1D1", "'=1", "''=1", "'",
        "\"", "{=1}", "007", "1.0", "1.50", "12345678901234567890", "123456789012", "1e5", "1/2", "2026-11-21", "10:30",
        "MARCH1", "Sept 2", "true", "5%", "USD 5", "(5)", "#N/A", "text:", "text:a", "hex:00", "0x00", "\\.",
        "\\N", "a\\nb", "a\r\nb", "a\n", "a ", "a\u00A0", "a\0b", "folder/", "a\u2028b", "\uFEFFa", "a\u202Eb",
        "\uFFFD", "\uD83D\uDC00", "```", "continued", "sep=;", "key",
        "belay_export", "Z\u00FCrich \u6771\u4EAC", "{\"a\": 1, \"b\": \"c\"}");
    /** What spreadsheets evaluate, or convert to a number, a date or a boolean that they save differently. */
    private static final Pattern CHANGED_BY_SPREADSHEETS = Pattern.compile(
        "(?is)[-=+@'\\s#(\"\uFF1D].*|0[0-9]+|[0-9]{12,}|[0-9]+[-./:e%].*|(march|sept|usd) ?[0-9]+|true|.*[;\\p{Cntrl}].*|.* ");

    private final List<Row> rows = new ArrayList<>();

    @TempDir
    private Path directory;

    private void add(final byte[] key, final byte[] value)
    {
        rows.add(new Row(0, key, value, 0 == rows.size() % 3 ? EXPIRY + rows.size() : 0, 0));
    }

    private void add(final String key, final String value)
    {
        add(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private void addAwkwardRows()
    {
        AWKWARD_TEXTS.forEach((text) -> add(text, text));
        add("empty", "");
        add(new byte[]{(byte)0xFF, 0}, new byte[]{(byte)0xC3, 0, (byte)0xED, (byte)0xB0, (byte)0x80});
        add("long", "a" + "\u6771;".repeat(20_000));
    }

    private byte[] export(final FileFormat format) throws IOException
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ExportWriter writer = ExportWriter.begin(format, out, false, false);
        for (final Row row : rows)
        {
            writer.write(row.key, row.value, row.expiry);
        }

        writer.end(EXPIRY);

        return out.toByteArray();
    }

    private String exportCsv() throws IOException
    {
        return new String(export(FileFormat.CSV), UTF_8).substring(1);
    }

    private ParsedFile parse(final byte[] content, final String... args) throws IOException
    {
        final Path file = Files.write(directory.resolve("export"), content);

        return ParsedFile.of(file, ParsedFile.options(file, args));
    }

    private void assertSameRows(final ParsedFile parsed)
    {
        assertEquals("", parsed.errors());
        assertEquals(describe(rows), describe(parsed.rows()));
    }

    private static List<String> describe(final List<Row> list)
    {
        return list.stream().map((row) -> HexFormat.of().formatHex(row.key) + " " + row.value.length + " " +
            Arrays.hashCode(row.value) + " " + row.expiry).sorted().toList();
    }

    private List<List<String>> cells() throws IOException
    {
        try (CsvReader<CsvRecord> reader = CsvReader.builder().ofCsvRecord(exportCsv()))
        {
            return reader.stream().map(CsvRecord::getFields).toList();
        }
    }

    private static String save(final List<List<String>> cells, final String delimiter)
    {
        return cells.stream().map((row) -> row.stream().map((cell) -> '"' + cell.replace("\"", "\"\"") + '"')
            .collect(Collectors.joining(delimiter))).collect(Collectors.joining("\r\n"));
    }

    @Test
    void shouldKeepOrdinaryTextReadable() throws IOException
    {
        add("limit/anna", "100");
        add("user17", "Z\u00FCrich, \"desk\" 4");
        add("C:\\notes", "=1+1\n007");
        add(new byte[]{0}, new byte[0]);

        assertEquals(List.of("key,value,expiry,belay_export", "limit/anna,100,2999-11-21T09:30:00.125Z+7,",
            "user17,\"Z\u00FCrich, \"\"desk\"\" 4\",,", "C:\\notes,text:=1+1\\n007,,", "hex:00,,2999-11-21T09:30:00.125Z+10,",
            ",,,end at=2999-11-21T09:30:00.125Z+7 keys=4 checksum=916eeb819fb753d0"), exportCsv().lines().toList());
        assertEquals("{\"key\":\"limit/anna\",\"value\":\"100\",\"expiry\":\"2999-11-21T09:30:00.125Z+7\"}",
            new String(export(FileFormat.JSON), UTF_8).lines().toList().get(1));
    }

    @Test
    void shouldRoundTripNoRowsAndAwkwardRows() throws IOException
    {
        assertSameRows(parse(export(FileFormat.CSV)));
        assertSameRows(parse(export(FileFormat.JSON)));

        addAwkwardRows();
        add("escapes", "\u0001".repeat(1_048_000));
        assertSameRows(parse(export(FileFormat.CSV)));
        assertSameRows(parse(export(FileFormat.JSON)));
    }

    @Test
    void shouldRoundTripRandomRows() throws IOException
    {
        final Random random = new Random(1);
        for (int i = 0; i < 2000; i++)
        {
            add(randomBytes(random), randomBytes(random));
        }

        assertSameRows(parse(export(FileFormat.CSV)));
        assertSameRows(parse(export(FileFormat.JSON)));
        assertTrue(cells().stream().flatMap(List::stream).allMatch(new CsvRows()::isSafe));
    }

    @Test
    void shouldImportWhatScanPrints() throws IOException
    {
        final Random random = new Random(6);
        addAwkwardRows();
        add(" ", "");
        add("escapes", "\u0001".repeat(1_048_000));
        for (int i = 0; i < 2000; i++)
        {
            add(randomBytes(random), randomBytes(random));
        }

        rows.replaceAll((row) -> new Row(0, row.key, row.value, 0, 0));
        final String scan = rows.stream().map((row) -> ScanOutput.line(row.key, row.value)).collect(Collectors.joining());

        assertSameRows(parse(scan.getBytes(UTF_8), "--format", "scan"));
    }

    @Test
    void shouldImportExportsThatAreJoined() throws IOException
    {
        add("key", "value");
        add("a", "1");
        final List<String> exports = List.of(
            new String(export(FileFormat.CSV), UTF_8), new String(export(FileFormat.JSON), UTF_8));
        rows.addAll(List.copyOf(rows));
        for (final String export : exports)
        {
            assertSameRows(parse(export.repeat(2).getBytes(UTF_8)));
        }
    }

    private static byte[] randomBytes(final Random random)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int parts = random.nextInt(3); parts >= 0; parts--)
        {
            bytes.writeBytes(switch (random.nextInt(5))
            {
                case 0 -> new byte[]{(byte)random.nextInt()};
                case 1 -> Character.toString(random.nextInt(0x11000)).getBytes(UTF_8);
                default -> AWKWARD_TEXTS.get(random.nextInt(AWKWARD_TEXTS.size())).getBytes(UTF_8);
            });
        }

        return bytes.toByteArray();
    }

    @Test
    void shouldWriteNoCellThatASpreadsheetEvaluatesOrChanges() throws IOException
    {
        addAwkwardRows();

        for (final List<String> row : cells())
        {
            for (final String cell : row.subList(0, 2))
            {
                assertTrue(cell.length() <= 32_767);
                assertFalse(CHANGED_BY_SPREADSHEETS.matcher(cell).matches(), cell);
            }
        }
    }

    @Test
    void shouldImportAnExportAsSpreadsheetsSaveIt() throws IOException
    {
        addAwkwardRows();
        final List<List<String>> cells = new ArrayList<>(cells());

        assertSameRows(parse(save(cells, ";").getBytes(UTF_8)));
        assertSameRows(parse(("\uFEFF" + save(cells, "\t")).getBytes(UTF_16LE)));
        assertSameRows(parse(exportCsv().replaceAll(",+\r\n", "\r").getBytes(UTF_8)));
        // A spreadsheet that expects semicolons has read each line into one cell.
        assertSameRows(parse(save(exportCsv().lines().map(List::of).toList(), ";").getBytes(UTF_8)));
        cells.subList(1, cells.size()).sort(Comparator.comparing((row) -> row.get(0)));
        assertSameRows(parse(save(cells, ",").getBytes(UTF_8)));
    }

    @Test
    void shouldRefuseAnExportThatHasLostCharactersOrRowsUnlessAllowed() throws IOException
    {
        add("a", "Z\u00FCrich");
        add("b", "\u6771\u4EAC");
        final byte[] saved = exportCsv().getBytes(ISO_8859_1);

        parse(saved).assertError("line 2: the text is not valid UTF-8");
        parse(saved, "--encoding", "windows-1252").assertError("have changed since the export: pass --allow-edited");
        assertEquals("a=Z\u00FCrich b=??", parse(saved, "--encoding", "windows-1252", "--allow-edited").text());
        parse(exportCsv().replaceFirst("\nb,.*\r", "").getBytes(UTF_8)).assertError("the export had 2 keys, but the file has 1");
    }

    @Test
    @Tag("slow")
    void shouldRecogniseAnExportThatIsCutOffAnywhere() throws IOException
    {
        add("a", "x,\"\u00FC");
        add("b", "100");
        for (final FileFormat format : FileFormat.values())
        {
            final byte[] whole = export(format);
            final int lineBreakLength = FileFormat.CSV == format ? 2 : 1;
            for (int length = 0; length < whole.length - lineBreakLength; length++)
            {
                assertNotEquals("", parse(Arrays.copyOf(whole, length)).errors(), format + " of " + length + " bytes");
            }
        }

        final byte[] withoutEnd = exportCsv().replaceFirst(",,,end.*", "").getBytes(UTF_8);
        parse(withoutEnd, "--allow-edited").assertError("it is truncated");
        assertSameRows(parse(withoutEnd, "--allow-truncated"));
    }

    @Test
    void shouldNeverImportPartOfASplitValue() throws IOException
    {
        add("long", "x".repeat(40_000));
        final List<List<String>> cells = cells();

        parse(save(cells.subList(0, 3), ",").getBytes(UTF_8), "--allow-truncated").assertError("the rest of the value");
        parse(save(List.of(cells.get(0), cells.get(1), cells.get(4)), ",").getBytes(UTF_8), "--allow-edited")
            .assertError("line 3: the rest of the value of key \"long\" is missing");
    }

    @Test
    @Tag("slow")
    void shouldReadACorruptedExportCorrectlyOrNotAtAll() throws IOException
    {
        AWKWARD_TEXTS.stream().limit(8).forEach((text) -> add(text, text));
        final Random random = new Random(2);
        for (final FileFormat format : FileFormat.values())
        {
            final byte[] whole = export(format);
            for (int i = 0; i < 300; i++)
            {
                // Without an intact header, the file is not an export.
                final byte[] corrupt = whole.clone();
                corrupt[34 + random.nextInt(whole.length - 34)] = (byte)",\"\n\\ 0a{:\u00FF".charAt(random.nextInt(10));
                final ParsedFile parsed = parse(corrupt);
                if (parsed.errors().isEmpty())
                {
                    assertSameRows(parsed);
                }
            }
        }
    }
}
