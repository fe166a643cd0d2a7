package io.belay.cli.kv.bulk;

import java.util.Locale;
import java.util.regex.Pattern;

/** Recognises the keys and values of a table that are probably not what their author means. */
final class FieldWarnings
{
    private static final Pattern SPREADSHEET_DAMAGE =
        Pattern.compile("-?[0-9](?:[.,][0-9]+)?E\\+[0-9]{2}|#(?:DIV/0!|N/A|NAME\\?|NUM!|REF!|VALUE!)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[\\\\nrt]|x[0-9a-f]{2}|u[0-9a-f]{4})");

    private FieldWarnings()
    {
    }

    static boolean isDamagedBySpreadsheet(final String field)
    {
        return (field.startsWith("#") || field.contains("E+")) && SPREADSHEET_DAMAGE.matcher(field).matches();
    }

    /** Returns whether a field has one of the escapes that {@code belay kv scan} prints. */
    static boolean hasEscape(final String field)
    {
        return field.indexOf('\\') >= 0 && ESCAPE.matcher(field).find();
    }

    /**
     * Returns the code of a character that looks like a space or like nothing, such as U+00A0, or null if there is none.
     *
     * @param isKey false for a value, whose text may well have such characters between its ends.
     */
    static String invisibleCharacter(final String field, final boolean isKey)
    {
        final int step = isKey ? 1 : Math.max(1, field.length() - 1);
        for (int i = 0; i < field.length(); i += step)
        {
            final char character = field.charAt(i);
            if ((isKey && character < ' ') || '\t' == character || (character > '~' &&
                (Character.isSpaceChar(character) || Character.FORMAT == Character.getType(character))))
            {
                return String.format(Locale.ROOT, "U+%04X", (int)character);
            }
        }

        return null;
    }
}
