package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.clock.Hlc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads files that other programs have written. */
class RowReaderTest
{
    private static final String TABLE = "key,value\nlimit/anna,100\ndesk,Z\u00FCrich\n";
    private static final String ROWS = "limit/anna=100 desk=Z\u00FCrich";

    @TempDir
    private Path directory;

    private ParsedFile parse(final String content, final String... args) throws IOException
    {
        return parse(content.getBytes(UTF_8), args);
    }

    private ParsedFile parse(final byte[] content, final String... args) throws IOException
    {
        final Path file = Files.write(directory.resolve("rows"), content);

        return ParsedFile.of(file, ParsedFile.options(file, args));
    }

    @Test
    void shouldReadTablesAsSpreadsheetsSaveThem() throws IOException
    {
        for (final String table : List.of(
            TABLE.replace(',', ';'), TABLE.replace(',', '\t'), TABLE.replace(',', '|'), TABLE.replace("\n", "\r\n"),
            TABLE.replace('\n', '\r'), TABLE.strip(), TABLE.replace(",", ", "), TABLE.replace("\n", ",\n") + ",,\n  \n\n",
            "sep=:\n" + TABLE.replace(',', ':'), "Limits,\n,\n# Exported: today\n" + TABLE, "```csv\n" + TABLE + "```\n",
            "\uFEFF" + TABLE.replaceAll("[^,\n]+", "\"$0\""), TABLE.replace("key,value", "KEY ,Value "),
            TABLE.replaceAll("(.+),(.+)", "$2,other,$1")))
        {
            assertEquals(ROWS, parse(table).text(), table);
        }
    }

    @Test
    void shouldDetectOrAcceptTheEncoding() throws IOException
    {
        for (final Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE))
        {
            assertEquals(ROWS, parse(TABLE.getBytes(charset)).text());
            assertEquals(ROWS, parse(("\uFEFF" + TABLE).getBytes(charset)).text());
            assertEquals("a=1", parse("\uFEFF{\"key\":\"a\",\"value\":1}".getBytes(charset)).text());
        }

        parse(TABLE.getBytes(ISO_8859_1)).assertError("line 3: the text is not valid UTF-8");
        assertEquals(ROWS, parse(TABLE.getBytes(ISO_8859_1), "--encoding", "windows-1252").text());
        parse("PK\3\4").assertError("save it as CSV");
    }

    @Test
    void shouldSelectColumnsAndNeverGuessTheHeader() throws IOException
    {
        final String table = "name,desk,limit\nanna,4,100\n";

        parse(table).assertError("line 1: no header with the key and value columns");
        parse(table, "--key-column", "1", "--value-column", "3").assertError("--header or --no-header");
        assertEquals("anna=100", parse(table, "--key-column", "Name", "--value-column", "3").assertNote("\"desk\"").text());
        assertEquals("anna=4", parse(table, "--header").text());
        assertEquals("desk=name 4=anna", parse(table, "--no-header", "--key-column", "2", "--value-column", "1").text());
        assertEquals("anna=4", parse("Title\n" + table, "--no-header", "--skip-lines", "2").text());
        parse(table, "--header", "--ttl-column", "life").assertError("no column \"life\"");
        parse(table, "--no-header", "--value-column", "4").assertError("from 1 to 3");
        parse("key,value,value\na,1,2\n").assertError("more than one column \"value\"");
        parse("a;1,5\nb;2,5\n", "--no-header").assertError("choose with --delimiter");
        assertEquals("a=1,5 b=2", parse("a;1,5\nb;2\n", "--no-header").text());
        assertEquals("a=1,5", parse("a\t1,5\n", "--no-header", "--delimiter", "tab").text());
    }

    @Test
    void shouldNotParseSkippedLines() throws IOException
    {
        final String titles = "\"Limits\" of 2026\r\n\"not closed\rkey,value\n";
        assertEquals(ROWS, parse(titles + TABLE, "--skip-lines", "3").text());
        assertEquals("a=1,5", parse(titles + "sep=:\na:1,5\n", "--skip-lines", "3", "--no-header").text());
        assertEquals("a=1", parse(titles + "[{\"key\":\"a\",\"value\":1}]", "--skip-lines", "3").text());
        assertEquals("a=1", parse("{ a title\na,1\n", "--skip-lines", "1", "--no-header").text());
        parse(titles + TABLE + "b\n", "--skip-lines", "3").assertError("line 7: expected 2 columns");
        parse(titles + "{\"key\":\"a\"}\n", "--skip-lines", "3").assertError("line 4: the member");
        parse(TABLE, "--skip-lines", "9000000000").assertError("no rows");
    }

    /** Files with tabs come with and without the quoting of CSV: https://github.com/johnkerl/miller/issues/238. */
    @Test
    void shouldDetectWhetherQuotesBetweenTabsAreData() throws IOException
    {
        final String joined = "key\tvalue\na\t\"open\nb\tplain\nc\t27\"\n";
        parse(joined).assertError("line 2: quotes join several lines");
        assertEquals("a=\"open b=plain c=27\"", parse(joined, "--quotes", "literal").text());
        assertEquals("a=open\nb\tplain\nc\t27", parse(joined, "--quotes", "csv").text());
        parse(joined.replace('\t', ',')).assertNote("quotes join several lines").text();

        assertEquals("a=two\nlines b=5\" c=x", parse("key\tvalue\na\t\"two\nlines\"\nb\t\"5\"\"\"\nc\t\"x\"\n")
            .assertNote("--quotes literal").text());
        assertEquals("a=\"A\" shares", parse("key\tvalue\na\t\"A\" shares\n").assertNote("line 2 does not follow").text());
        assertEquals("\"A\" shares=\"open", parse("\"A\" shares\t\"open\n", "--no-header").text());
        assertEquals("a=x\ty", parse("\"a\",\"x\ty\"\n", "--no-header").text());
        assertTrue(parse("key\tvalue\na\t\"x\"\n" + "b\t1\n".repeat(100) + "c\t\"A\" shares\n").text().startsWith("a=\"x\" "));
        parse("key\tvalue\na\t\"A\" shares\n", "--quotes", "csv").assertError("text after a closing quote");
    }

    @Test
    void shouldNotImportHeadersOrTheirUnderlines() throws IOException
    {
        final String quoted = "\uFEFF" + TABLE.replaceAll("[^,\n]+", "\"$0\"");
        for (final String second : List.of(TABLE, quoted, TABLE.replace("key,value\n", "KEY,Value\n===,===\n")))
        {
            assertEquals(ROWS + " " + ROWS, parse(TABLE + second).assertNote("line 4, and possibly later ones: ignoring").text());
        }

        parse(TABLE + "value,key\n1,a\n").assertError("line 4: the row is a header with the columns in another order");
        for (final String table : List.of("key,value\n---,-----\na,1\n", " key | value\n-----+------\n a | 1\n",
            "| key | value |\n|:---|---:|\n| a | 1 |\n"))
        {
            assertEquals("a=1", parse(table).assertNote("underlines the header").text());
        }

        assertEquals("key=key ---=---", parse("key,value\nkey,key\n---,---\n").text());
        assertEquals("key=value", parse("key,value\nkey,value\n", "--no-header", "--skip-lines", "1").text());
    }

    @Test
    void shouldNameInvisibleCharacters() throws IOException
    {
        assertEquals("anna\u00A0=1", parse("key,value\nanna\u00A0,1\n").assertNote("part of the key: remove U+00A0").text());
        parse("key,value\nan\u200Bna,1\n").assertNote("part of the key: remove U+200B");
        parse("a,1\n\uFEFFb,2\n", "--no-header").assertNote("part of the key: remove U+FEFF");
        parse("key,value\na,100\u202F\n").assertNote("part of the value: remove U+202F");
        assertEquals("", parse("key,value\nZ\u00FCrich HB,1\u00A0000\n").notes());
    }

    @Test
    void shouldReadTheOutputOfScanOnlyInItsOwnFormat() throws IOException
    {
        final String scan = "a\tC:\\\\dir\nb\ttwo\\nlines\nc\t\"quoted\"\n \t\n";

        assertEquals("a=C:\\dir b=two\nlines c=\"quoted\"  =", parse(scan, "--format", "scan").text());
        parse(scan).assertError("pass --format scan");
        parse(scan, "--no-header").assertNote("pass --format scan");
        parse("a\nb\t\\q\n", "--format", "scan").assertError("line 1: expected a key, a tab and a value");
        parse("a\t1\nb\t\\q\n", "--format", "scan").assertError("line 2: unknown escape");
        parse("a\t1", "--format", "scan").assertNote("if the file was cut off");
    }

    @Test
    void shouldReadJsonObjectsOnAnyNumberOfLines() throws IOException
    {
        final String objects = """
            {
              "key": "a",
              "other":
            {"x": [
            {}]},
              "value": "}\\""
            }
            \uFEFF{"key":"b","value":2}{"key":"c","value":3}
            """;

        assertEquals("a=}\" b=2 c=3", parse(objects).assertNote("such as \"other\"").text());
        assertEquals(List.of(1L, 8L, 8L), parse(objects).rows().stream().map((row) -> row.line).toList());
        parse(objects.substring(0, objects.indexOf("\n}"))).assertError("line 1: ");
        assertEquals(List.of("line 1", "line 3", "line 4"),
            parse("{\"key\":\"a\",\n{\"key\":\"b\",\"value\":1}\n{\"key\":\"c\n{}\n").errors().lines()
            .map((error) -> error.substring(0, error.indexOf(':'))).toList());
    }

    @Test
    void shouldMatchJsonMembersInAnyLetterCaseButPreferTheExactOne() throws IOException
    {
        final ParsedFile parsed = parse("[{\"Key\":\"a\",\"VALUE\":1,\"TTL\":\"1s\"}]");

        assertEquals(List.of("a=1", "", 1000L), List.of(parsed.text(), parsed.notes(), parsed.rows().get(0).ttlMs));
        assertEquals("a=1", parse("{\"Value\":{},\"key\":\"a\",\"value\":1}").assertNote("such as \"Value\"").text());
        parse("{\"key\":\"a\",\"Value\":1,\"VALUE\":2}").assertError("occurs twice, in different letter cases");
        parse("[{\"Key\":\"a\",\"Flags\":0,\"Value\":\"NQ==\"}]").assertNote("not decoded from Base64");
    }

    @Test
    void shouldCountBlankValues() throws IOException
    {
        final ParsedFile parsed = parse("key,value\na,1\nb,\nc,  \nd,\" \"\n");

        assertEquals("a=1 b= c= d= ", parsed.assertNote("line 3: the value is blank").assertNote("blank value: 2").text());
    }

    @Test
    void shouldTakeTheFieldsOfOtherFilesLiterally() throws IOException
    {
        assertEquals("\\.=\\N 007='=1 folder/= #a=5\" disk b=x\0 c=1\r\n d= 1 e=C:\\",
            parse("key,value\n\\.,\\N\n007,'=1\nfolder/,\n#a,5\" disk\nb,x\0\nc,\"1\r\n\"\nd,\" 1\"\ne,\"C:\\\"\n").text());
        assertEquals("a=hex:00", parse("key,value\na,hex:00\n").assertNote("part of the data").text());
        assertEquals("a=1.23457E+11", parse("key,value\na,1.23457E+11\n").assertNote("spreadsheet has rounded").text());
        assertEquals("a=1", parse("key,value\na, 1 \n").assertNote("--keep-spaces").text());
        assertEquals("a= 1 ", parse("key,value\na, 1 \n", "--keep-spaces").text());
        assertEquals("a=1", parse("key,value\na,1").assertNote("if the file was cut off").text());
    }

    @Test
    void shouldAcceptTheFirstQuoteFarBelowTheHeader() throws IOException
    {
        final ParsedFile parsed = parse("key,value\n" + "a,1\n".repeat(70_000) + "b,\"x, y\"\n");

        assertEquals("x, y", new String(parsed.rows().get(70_000).value, UTF_8));
    }

    @Test
    void shouldNameTheLineAndRemedyOfEachBadRow() throws IOException
    {
        final ParsedFile parsed = parse("key,value\r\na,\"two\r\nlines\"\r\n\r\nb,1,5\r\nc\r\n,1\r\n" +
            "k".repeat(501) + ",1\r\nd," + "v".repeat((1 << 20) + 1) + "\r\ne,\"open\r\nf,1\r\n");

        parsed.assertError("line 5: expected 2 columns, but the row has 3: put quotes around");
        parsed.assertError("line 6: expected 2 columns, but the row has 1");
        parsed.assertError("line 7: the key is empty");
        parsed.assertError("line 8: the key has 501 bytes");
        parsed.assertError("line 9: the value is longer than 1 MiB");
        parsed.assertError("line 10: a quote is not closed");
        parse("key,value\na,1\nb,\"1\"2\n").assertError("line 3: the row has text after a closing quote");
        parse("key,value\na,\"").assertError("line 2: a quote is not closed");
        parse("key,value\n" + "a\n".repeat(25)).assertError("further bad rows: 15");
        parse("").assertError("no rows");
        parse("key,value\n").assertError("no rows");
    }

    @Test
    void shouldRejectARowThatNeverEnds() throws IOException
    {
        final String endless = "x".repeat(InputText.ROW_LENGTH_MAX + 1);

        parse("key,value\na,\"" + endless).assertError("line 2: ");
        parse("key,value\na" + ",".repeat(20_000)).assertError("line 2: ");
        parse("{\"key\":\"" + endless).assertError("line 1: the row is too long");
    }

    @Test
    void shouldParseExpiriesAndTtlsOnlyIfTheyAreUnambiguous() throws IOException
    {
        for (final String time : List.of(
            "2999-11-21T09:30:00Z", "2999-11-21 09:30:00+00:00", "2999-11-21T15:00+0530", "2999-11-21T09:30:00.000Z+0",
            "2999-11-21 09:30:00 UTC", "2999-11-21 10:30:00.000 +01:00", "2999-11-21 04:30:00-05", "2999/11/21 09:30 GMT",
            "2999-11-21 10:30:00 +0100 CET", "2999-11-21T10:30:00.0+01:00[Europe/Zurich]", "2999-11-21 10:30 UTC+01:00"))
        {
            assertEquals(Hlc.parse("2999-11-21T09:30:00Z"), parse("key,value,expiry\na,1," + time).rows().get(0).expiry, time);
        }

        for (final String time : List.of("01/02/2999", "2999-11-21 09:30:00", "46000.5", "9999-12-31T00:00:00Z",
            "2999-11-21 09:30:00 IST", "2999-11-21 09:30:00 GMT+1"))
        {
            parse("key,value,expiry\na,1," + time).assertError("line 2: the expiry");
        }

        final ParsedFile ttls = parse("key,value,ttl\na,1,90.0\nb,1,\nc,1,5 m\nd,1,7ms\n", "--ttl-unit", "s");
        assertEquals(List.of(90_000L, 0L, 300_000L, 7L), ttls.rows().stream().map((row) -> row.ttlMs).toList());
        for (final String ttl : List.of("90", "0s", "-1", "1.5h", "s", "999999999999999999d"))
        {
            parse("key,value,ttl\na,1," + ttl).assertError("line 2: the TTL");
        }

        parse("key,value,ttl,expiry\na,1,5s,2999-11-21T09:30:00Z").assertError("both an expiry and a TTL");
    }

    @Test
    void shouldReportDuplicateAndExpiredRows() throws IOException
    {
        parse("key,value,expiry\na,1,\nb,1,2020-01-01T00:00:00Z\na,2,\n")
            .assertNote("line 4: the key \"a\" also occurs in an earlier row, and the last row wins")
            .assertNote("Expired rows: 1");
    }

    @Test
    void shouldReadJsonLines() throws IOException
    {
        assertEquals("a=14136171125018501210 b=1.50 c=true d=x\u2028y A=B", parse("""
            {"key":"a","value":14136171125018501210,"expiry":null}
            {"value": 1.50, "key": "b", "other": [{"key": 1}]}\r

            {"key":"c","value":true,"ignored":"\\ud800"}
            {"key":"d","value":"x\u2028y"}
            {"keyHex":"41","valueHex":"42","timestamp":"2026-11-21T09:30:00.125Z+7"}""").text());
        assertEquals("7=x", parse("{\"id\":7,\"name\":\"x\"}", "--key-column", "id", "--value-column", "name").text());
        parse("{\"key\":7,\"value\":1}", "--ttl-column", "life").assertError("no row has the member \"life\"");

        final ParsedFile parsed = parse("""
            {"key":"a"}
            {"key":"a","value":{}}
            {"key":"a","value":"1","value":"2"}
            {"key":"a","value":"1"} and more
            {"key":"a","value":"\\ud800"}
            {"key":"a","valueHex":"f"}
            {"key":"a","value":"1""");
        List.of("line 1: the member \"value\" is missing", "line 2: the member \"value\" is an object", "line 3: the member",
            "line 4: ", "half of a surrogate pair", "line 6: \"f\" is not hexadecimal", "line 7: ").forEach(parsed::assertError);
    }

    @Test
    void shouldReadAJsonArrayOnlyIfItIsComplete() throws IOException
    {
        final String array = """
            [
              {"key": "a", "value": "],\\"\\\\", "other": [1, {}]},
              {
                "key": "b", "value": 2
              }, {"key": "c", "value": 3}
            ]""";

        assertEquals("a=],\"\\ b=2 c=3", parse(array).text());
        assertEquals(List.of(2L, 3L, 5L), parse(array).rows().stream().map((row) -> row.line).toList());
        for (int length = 1; length < array.length(); length++)
        {
            parse(array.substring(0, length), "--format", "json").assertError("check that the file is complete");
        }

        parse(array.replaceFirst("\n", " // comment\n")).assertError("line 1: ");
        parse("[{\"key\":\"a\",\"flags\":0,\"value\":\"NQ==\"}]").assertNote("not decoded from Base64");
    }

    @Test
    void shouldReadRandomQuotedFieldsExactly() throws IOException
    {
        final Random random = new Random(3);
        final StringBuilder table = new StringBuilder("key,value\n");
        final List<String> expected = new ArrayList<>();
        for (int i = 0; i < 20_000; i++)
        {
            final String value = randomText(random, List.of("\"", ",", "\r", "\n", " ", "abc", "\uD83D\uDE00"), 6);
            table.append(i).append(",\"").append(value.replace("\"", "\"\"")).append(0 == i % 2 ? "\"\n" : "\"\r\n");
            expected.add(i + "=" + value);
        }

        assertEquals(String.join(" ", expected), parse(table.toString()).text());
    }

    @Test
    @Tag("slow")
    void shouldOnlyReportErrorsForRandomInput() throws IOException
    {
        final Random random = new Random(4);
        final List<String> heads = List.of("", "key,value,ttl\n", "key;value;expiry;belay_export\n", "{\"key\":", "[{",
            "key\tvalue\n", "a\t");
        final List<String> tokens = List.of("\"", ",", ";", "\r", "\n", " ", "a", "1", "s", "\0", "\u00FF", "\\", "u",
            "{", "}", "[", ":", "\"value\":", "text:", "hex:", "continued", "sep=", "2999-11-21T09:30:00Z", "+",
            "\t", "---", "key", "value", "\"Value\":");
        for (int i = 0; i < 1500; i++)
        {
            final String text = heads.get(i % heads.size()) + randomText(random, tokens, 12);
            final ParsedFile parsed = parse(text.getBytes(ISO_8859_1),
                0 == i % 10 ? "--no-header" : 1 == i % 10 ? "--format=scan" : "--keep-spaces");

            assertNotEquals(parsed.errors().isEmpty(), parsed.rows().isEmpty(), text);
        }
    }

    @Test
    void shouldNeverMisreadUnquotedTabSeparatedRowsSilently() throws IOException
    {
        final Random random = new Random(5);
        for (int i = 0; i < 300; i++)
        {
            final List<String> rows = IntStream.range(0, 4)
                .mapToObj((row) -> "k" + row + "=" + randomText(random, List.of("\"", "\"", "a", ",", "\\n"), 3)).toList();
            final String table = "key\tvalue\n" + String.join("\n", rows).replace('=', '\t') + "\n";
            final ParsedFile parsed = parse(table);

            assertEquals(String.join(" ", rows), parse(table, "--quotes", "literal").text());
            assertTrue(parsed.errors().contains("--quotes") || String.join(" ", rows).equals(parsed.text()) ||
                (4 == parsed.rows().size() && parsed.notes().contains("--quotes literal")), table);
        }
    }

    private static String randomText(final Random random, final List<String> tokens, final int countMax)
    {
        return random.ints(random.nextInt(countMax + 1), 0, tokens.size()).mapToObj(tokens::get).collect(Collectors.joining());
    }

    @Test
    void shouldNotReturnARowThatHasChangedSinceTheCheck() throws IOException
    {
        final Path file = Files.writeString(directory.resolve("rows.csv"), TABLE);
        final ImportOptions options = ParsedFile.options(file);
        try (ImportSource source = ImportSource.of(file))
        {
            assertEquals(List.of(), ImportCheck.run(source, options, null, (count) -> { }).errors());
            for (final String changed : List.of(TABLE.replace("100", "900"), TABLE + "a,1\n", "key"))
            {
                Files.writeString(file, changed);
                final IOException failure = assertThrows(IOException.class, () -> RowReader.open(source, options));
                assertTrue(failure.getMessage().contains("has changed"), failure::toString);
            }
        }
    }
}
