package io.belay.cli.kv;

/** Gives the tests of imports the notation of {@code belay kv scan}. */
public final class ScanOutput
{
    private ScanOutput()
    {
    }

    public static String line(final byte[] key, final byte[] value)
    {
        return Notation.ESCAPED.format(key) + '\t' + Notation.ESCAPED.format(value) + '\n';
    }

    public static byte[] unescape(final String text)
    {
        return EscapedText.unescape(text);
    }
}
