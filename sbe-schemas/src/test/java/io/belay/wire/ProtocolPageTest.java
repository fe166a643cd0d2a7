package io.belay.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.SegmentHeadDecoder;
import io.belay.sbe.journal.ClientWindowsDecoder;
import io.belay.sbe.journal.CycleHeaderDecoder;
import io.belay.sbe.journal.CycleSummaryDecoder;
import io.belay.sbe.journal.MarketClientsDecoder;
import io.belay.sbe.journal.SnapshotHeadDecoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.HandoverCode;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.sbe.wal.WalFrameDecoder;
import org.junit.jupiter.api.Test;

/** Others build against the manual's wire protocol and file formats, so the tables of these pages must match the schemas. */
class ProtocolPageTest
{
    private static final Pattern MESSAGE_ROW = Pattern.compile(
        "^\\| `(0xA0[0-9A-F]{2})` \\| (\\w+) \\| (\\d+) \\| (.*) \\|$", Pattern.MULTILINE);
    /** The fields that all entries share. The page lists them only for WalFrame. */
    private static final List<String> ENTRY_PREFIX = List.of(
        "8 marketId", "16 epoch", "24 position", "32 txid", "40 committedTxid", "48 hlc");
    /** A fixed field in a table of the file formats: offset, type and name. */
    private static final Pattern FIELD_ROW = Pattern.compile(
        "^\\| (\\d+) \\| (?!data )[^|]+ \\| `(\\w+)` \\|", Pattern.MULTILINE);
    private static final Pattern CODE = Pattern.compile("^\\| (\\d+) `(\\w+)` \\|", Pattern.MULTILINE);
    private static final Pattern RESERVED = Pattern.compile("^\\| `0xA0[0-9A-F]{2}`(–`0xA0[0-9A-F]{2}`)? \\| [A-Za-z]",
        Pattern.MULTILINE);

    private final String wireProtocol;
    private final String fileFormats;

    ProtocolPageTest() throws IOException
    {
        final Path reference = Path.of(System.getProperty("basedir", "."), "..", "engine", "docs", "reference");
        wireProtocol = Files.readString(reference.resolve("wire-protocol.md"));
        fileFormats = Files.readString(reference.resolve("file-formats.md"));
    }

    @Test
    void shouldListEachMessageWithItsFieldsAtTheirOffsets()
    {
        final Map<String, String> expected = new TreeMap<>();
        for (final Class<?> decoder : GeneratedCodecs.messages("Decoder"))
        {
            final int templateId = GeneratedCodecs.constant(decoder, "TEMPLATE_ID");
            expected.put(
                String.format(Locale.ROOT, "0x%X %s", templateId, decoder.getSimpleName().replace("Decoder", "")),
                GeneratedCodecs.constant(decoder, "BLOCK_LENGTH") + " " + layout(decoder));
        }

        final Map<String, String> listed = new TreeMap<>();
        MESSAGE_ROW.matcher(wireProtocol).results()
            .forEach((row) -> listed.put(row.group(1) + " " + row.group(2), row.group(3) + " " + row.group(4)));

        assertEquals(expected, listed);
    }

    private static String layout(final Class<?> decoder)
    {
        final List<String> fields = fields(decoder, MessageHeaderDecoder.ENCODED_LENGTH);
        final boolean isEntry = !WalFrameDecoder.class.equals(decoder) && fields.size() > ENTRY_PREFIX.size() &&
            ENTRY_PREFIX.equals(fields.subList(0, ENTRY_PREFIX.size()));
        final StringBuilder layout = new StringBuilder(isEntry ?
            "… " + String.join(", ", fields.subList(ENTRY_PREFIX.size(), fields.size())) : String.join(", ", fields));
        // Groups and data come in the order of their ids.
        final Map<Integer, String> parts = new TreeMap<>();
        for (final Class<?> group : decoder.getDeclaredClasses())
        {
            if (group.getSimpleName().endsWith("Decoder"))
            {
                final String type = group.getSimpleName().replace("Decoder", "");
                final String name = type.substring(0, 1).toLowerCase(Locale.ROOT) + type.substring(1);
                parts.put(number(decoder, name + "DecoderId"), name + ": " + String.join(", ", fields(group, 0)));
            }
        }

        names(decoder, "HeaderLength").forEach((name) -> parts.put(number(decoder, name + "Id"), name));
        parts.values().forEach((part) -> layout.append(layout.isEmpty() ? "" : "; ").append(part));

        return layout.toString();
    }

    private static List<String> fields(final Class<?> type, final int first)
    {
        return names(type, "EncodingOffset").stream()
            .sorted(Comparator.comparingInt((name) -> number(type, name + "EncodingOffset")))
            .map((name) -> first + number(type, name + "EncodingOffset") + " " + name)
            .toList();
    }

    private static List<String> names(final Class<?> type, final String suffix)
    {
        return Arrays.stream(type.getDeclaredMethods()).map(Method::getName)
            .filter((name) -> name.endsWith(suffix))
            .map((name) -> name.substring(0, name.length() - suffix.length())).toList();
    }

    private static int number(final Class<?> type, final String method)
    {
        try
        {
            return ((Number)type.getMethod(method).invoke(null)).intValue();
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new LinkageError(type + " has no " + method, ex);
        }
    }

    @Test
    void shouldListEachFieldOfAStoredMessageAtItsOffset()
    {
        final List<List<String>> tables = Stream.of(fileFormats.split("\n\n", -1))
            .map((text) -> FIELD_ROW.matcher(text).results().map((row) -> row.group(1) + " " + row.group(2)).toList()).toList();

        for (final Class<?> decoder : List.of(
            WalFrameDecoder.class, CycleHeaderDecoder.class, CycleSummaryDecoder.class, ClientWindowsDecoder.class,
            MarketClientsDecoder.class, SnapshotHeadDecoder.class, SegmentHeadDecoder.class))
        {
            final List<String> fields = fields(decoder, MessageHeaderDecoder.ENCODED_LENGTH);
            assertTrue(tables.contains(fields), "no table of " + decoder + " with " + fields);
        }

        for (final Class<?> group : List.of(CycleSummaryDecoder.MarketsDecoder.class, CycleSummaryDecoder.ChainsDecoder.class))
        {
            assertTrue(tables.contains(fields(group, 0)), "no table of " + group + " with " + fields(group, 0));
        }
    }

    @Test
    void shouldExplainEachCodeByItsNumber()
    {
        final List<String> expected = new ArrayList<>();
        expected.addAll(codes(Claim.values(), Claim::value));
        expected.addAll(codes(StateReason.values(), StateReason::value));
        expected.addAll(codes(ResponseCode.values(), ResponseCode::value));
        expected.addAll(codes(HandoverCode.values(), HandoverCode::value));
        expected.addAll(codes(OutcomeKind.values(), OutcomeKind::value));
        expected.addAll(codes(RefusalCode.values(), RefusalCode::value));
        expected.addAll(codes(SnapshotCode.values(), SnapshotCode::value));
        expected.addAll(codes(ReadCode.values(), ReadCode::value));
        expected.addAll(codes(PullKind.values(), PullKind::value));

        assertEquals(expected, listedCodes(wireProtocol));
        assertEquals(codes(Alone.values(), Alone::value), listedCodes(fileFormats));
    }

    private static <E extends Enum<E>> List<String> codes(final E[] constants, final ToIntFunction<E> value)
    {
        return Arrays.stream(constants).filter((code) -> !"NULL_VAL".equals(code.name()))
            .map((code) -> value.applyAsInt(code) + " " + code).toList();
    }

    private static List<String> listedCodes(final String page)
    {
        return CODE.matcher(page).results().map((row) -> row.group(1) + " " + row.group(2)).toList();
    }

    @Test
    void shouldExplainEachDefect()
    {
        for (final Defect defect : Defect.values())
        {
            assertTrue(wireProtocol.contains("`" + defect + "`"), defect + " is not explained");
        }
    }

    @Test
    void shouldReserveNoOpcodeThatIsInUse()
    {
        final String reserved = wireProtocol.substring(wireProtocol.indexOf("| Opcodes | Reserved for |"));
        final List<String> rows = RESERVED.matcher(reserved).results().map(MatchResult::group).toList();

        assertTrue(rows.size() >= 9, "rows found: " + rows);
        for (final Class<?> encoder : GeneratedCodecs.messages("Encoder"))
        {
            final int templateId = GeneratedCodecs.constant(encoder, "TEMPLATE_ID");
            for (final String row : rows)
            {
                final int first = Integer.parseInt(row.substring(5, 9), 16);
                final int last = row.contains("–") ? Integer.parseInt(row.substring(14, 18), 16) : first;
                assertTrue(templateId < first || templateId > last, row + " is in use by " + encoder);
            }
        }
    }
}
