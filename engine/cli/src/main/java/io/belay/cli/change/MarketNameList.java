package io.belay.cli.change;

import io.belay.driver.PropertyFile;
import io.belay.support.text.InputText;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses market names as an editor or a spreadsheet saves them. A name can never be used again, so it does not guess. */
final class MarketNameList
{
    private static final int BYTES_MAX = 16 << 20;
    private static final Pattern HEADING = Pattern.compile("(?i)(name|market|symbol|instrument|ticker)s?");

    private MarketNameList()
    {
    }

    /**
     * Reads one column or one row of names, ignoring blank lines, quotes and comments.
     *
     * @throws IllegalArgumentException if the text is anything else.
     */
    static List<String> read(final InputStream in) throws IOException
    {
        final byte[] bytes = in.readNBytes(BYTES_MAX);
        if (BYTES_MAX == bytes.length)
        {
            throw new IllegalArgumentException("the file is too long for a list of names");
        }

        final List<String> lines = PropertyFile.decode(bytes).lines().toList();
        final List<String> names = new ArrayList<>();
        int rowCount = 0;
        for (int i = 0; i < lines.size(); i++)
        {
            final List<String> cells = Stream.of(lines.get(i).replaceFirst("(^|\\s)#.*", "").split("[,;\t]", -1))
                .map(InputText::of).filter((cell) -> !cell.isEmpty()).toList();
            names.addAll(cells);
            rowCount += cells.isEmpty() ? 0 : 1;
            if (!cells.stream().allMatch(MarketId::isName))
            {
                throw new IllegalArgumentException("line " + (i + 1) + " is not a market name: use 1 to 64 letters, digits or " +
                    "._/-, starting with a letter or digit");
            }
        }

        if (rowCount > 1 && names.size() > rowCount)
        {
            throw new IllegalArgumentException("the file has several columns: save only the names, one on each line");
        }

        if (!names.isEmpty() && HEADING.matcher(names.get(0)).matches())
        {
            throw new IllegalArgumentException(
                "'" + names.get(0) + "' looks like a heading: remove it, or pass it as an argument if it is a market");
        }

        return names;
    }
}
