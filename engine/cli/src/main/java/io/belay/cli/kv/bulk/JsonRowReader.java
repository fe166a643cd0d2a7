package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.belay.support.text.JsonText;

/** Reads rows from JSON objects or an array of them, including exports and the output of {@code belay kv scan --json}. */
final class JsonRowReader extends RowReader
{
    /** Members that {@code belay kv scan --json} prints, and that cannot be imported. */
    private static final Set<String> SCAN_MEMBERS = Set.of("timestamp", "readAt");

    private final JsonRecords records;
    private final String keyName;
    private final String valueName;
    private final String expiryName;
    private final String ttlName;
    private final List<String> usedNames;
    private final Map<String, String> members = new HashMap<>();
    /** The names in the current row that differ from a used name only in letter case. */
    private final List<String> otherSpellings = new ArrayList<>();
    /** Maps those of them that stand for a used name to that name. */
    private final Map<String, String> aliases = new HashMap<>();
    private boolean hasExpiryMember;
    private boolean hasTtlMember;

    JsonRowReader(final InputText text, final ImportOptions options) throws IOException
    {
        super(text, options);
        records = new JsonRecords(text);
        keyName = Objects.requireNonNullElse(options.keyColumn, Row.KEY);
        valueName = Objects.requireNonNullElse(options.valueColumn, Row.VALUE);
        expiryName = Objects.requireNonNullElse(options.expiryColumn, Row.EXPIRY);
        ttlName = Objects.requireNonNullElse(options.ttlColumn, Row.TTL);
        usedNames = List.of(keyName, valueName, expiryName, ttlName, keyName + JsonExportWriter.HEX_SUFFIX,
            valueName + JsonExportWriter.HEX_SUFFIX, ExportTrailer.FIELD);
        hasExpiryMember = null == options.expiryColumn;
        hasTtlMember = null == options.ttlColumn;
    }

    @Override
    long line()
    {
        return records.line();
    }

    @Override
    Row read() throws IOException
    {
        for (String line = records.next(); null != line; line = records.next())
        {
            final boolean isComment = line.startsWith("//") && !line.contains("\n");
            if (!line.isBlank() && !isComment && !InputText.isCodeFence(line))
            {
                parse(line);
                final String marker = members.get(ExportTrailer.FIELD);
                if (null == marker)
                {
                    return row();
                }

                isExport = true;
                if (!ExportTrailer.BEGIN.equals(marker))
                {
                    trailer.parse(marker);
                }
            }
        }

        if (!hasExpiryMember || !hasTtlMember)
        {
            final String name = hasExpiryMember ? ttlName : expiryName;
            hasExpiryMember = true;
            hasTtlMember = true;
            throw new BadInputException("no row has the member " + JsonText.quote(name) + ": check its spelling");
        }

        return null;
    }

    private Row row()
    {
        hasExpiryMember |= members.containsKey(expiryName);
        hasTtlMember |= members.containsKey(ttlName);

        return newRow(bytes(keyName, options.isHexKeys, "--key-column"), bytes(valueName, options.isHexValues, "--value-column"),
            Objects.requireNonNullElse(members.get(expiryName), ""), Objects.requireNonNullElse(members.get(ttlName), ""));
    }

    private byte[] bytes(final String name, final boolean isHex, final String option)
    {
        final String hexName = name + JsonExportWriter.HEX_SUFFIX;
        final String plain = members.get(name);
        final String hex = members.get(hexName);
        if ((null == plain) == (null == hex))
        {
            throw new IllegalArgumentException(null == plain ?
                "the member " + JsonText.quote(name) + " is missing or null: add it, or name another one with " + option :
                "the row has both " + JsonText.quote(name) + " and " + JsonText.quote(hexName) + ": remove one of them");
        }

        return null == plain ? bytesOf(hex, true) : bytesOf(plain, isHex && !isExport);
    }

    /** A name in another letter case counts only if the row lacks the exact name. */
    private void parse(final String line)
    {
        text.requireDecoded(line);
        aliases.clear();
        parseMembers(line);
        for (final String spelling : otherSpellings)
        {
            final String name = usedNameLike(spelling);
            if (members.containsKey(name))
            {
                noteIgnored(spelling);
            }
            else
            {
                aliases.put(spelling, name);
            }
        }

        if (!aliases.isEmpty())
        {
            parseMembers(line);
        }
    }

    private String usedNameLike(final String spelling)
    {
        return usedNames.stream().filter(spelling::equalsIgnoreCase).findFirst().orElse(null);
    }

    private void noteIgnored(final String name)
    {
        noteOnce("ignoring members other than the key, value, expiry and TTL", ", such as " + BadInputException.excerpt(name));
    }

    private void parseMembers(final String line)
    {
        members.clear();
        otherSpellings.clear();
        try (JsonReader json = new JsonReader(new StringReader(line)))
        {
            json.setStrictness(Strictness.STRICT);
            json.beginObject();
            while (json.hasNext())
            {
                final String name = json.nextName();
                parseMember(json, aliases.getOrDefault(name, name));
            }

            json.endObject();
            if (JsonToken.END_DOCUMENT != json.peek())
            {
                throw new IOException("text follows the object");
            }
        }
        catch (final IOException | IllegalStateException ex)
        {
            if (String.valueOf(ex.getMessage()).startsWith("Unpaired surrogate")) // Gson has no exception type for this.
            {
                throw CellEncoding.unpairedSurrogate(line);
            }

            throw new IllegalArgumentException(BadInputException.excerpt(line) + " is not one valid JSON object: check its " +
                "quotes and commas, and that the file is complete", ex);
        }
    }

    /** A number keeps its exact digits. */
    private void parseMember(final JsonReader json, final String name) throws IOException
    {
        if (members.containsKey(name))
        {
            throw new IllegalArgumentException("the member " + JsonText.quote(name) + " occurs twice" +
                (aliases.isEmpty() ? "" : ", in different letter cases") + ": remove one of them");
        }

        if (!usedNames.contains(name))
        {
            json.skipValue();
            if (null != usedNameLike(name))
            {
                otherSpellings.add(name);
            }
            else if ("flags".equalsIgnoreCase(name))
            {
                noteOnce("the row looks like one that Consul has exported, but its value is not decoded from Base64");
            }
            else if (!SCAN_MEMBERS.contains(name))
            {
                noteIgnored(name);
            }

            return;
        }

        switch (json.peek())
        {
            case STRING, NUMBER -> members.put(name, json.nextString());
            case BOOLEAN -> members.put(name, Boolean.toString(json.nextBoolean()));
            case NULL ->
            {
                json.nextNull();
                members.put(name, null);
            }
            default -> throw new IllegalArgumentException("the member " + JsonText.quote(name) + " is an object or an array: " +
                "convert it to a string, as with jq's tojson");
        }
    }
}
