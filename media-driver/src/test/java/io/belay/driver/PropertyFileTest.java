package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import io.belay.support.text.InputText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PropertyFileTest
{
    private static final Map<String, String> TWO = Map.of("belay.node", "alpha", "belay.dir", "/data");

    @TempDir
    private Path folder;

    private Properties read(final byte[] bytes) throws IOException
    {
        return PropertyFile.read(Files.write(folder.resolve("a.properties"), bytes));
    }

    private Properties read(final String text) throws IOException
    {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private String refusal(final String text)
    {
        return assertThrows(IllegalArgumentException.class, () -> read(text)).getMessage();
    }

    @Test
    void shouldRefuseABackslashThatJavaWouldDrop()
    {
        assertEquals("line 2, 'belay.dir=C:\\belay\\alpha', has an invalid escape: a backslash before 'b'; " +
            "write \\\\ for a backslash, or / in a path", refusal("a=1\nbelay.dir=C:\\belay\\alpha\n"));
        assertTrue(refusal("belay.dir=D:\\users").contains("before 'u'"));
        assertTrue(refusal("belay.dir=D:\\\\a\\1").contains("before '1'"));
    }

    @Test
    void shouldRejectLineContinuationThatSwallowsNextKey()
    {
        assertEquals("line 1, 'belay.dir=C:\\\\data\\', ends with a backslash, which would make the next line part of its " +
            "value; remove the backslash", refusal("belay.dir=C:\\\\data\\\nbelay.node=alpha\n"));
    }

    @Test
    void shouldReportLineWithInvalidEncoding() throws IOException
    {
        final byte[] latin = "# für alle\r\nbelay.dir=/data/Müller".getBytes(StandardCharsets.ISO_8859_1);
        final String message = assertThrows(IllegalArgumentException.class, () -> read(latin)).getMessage();
        assertEquals("line 2, 'belay.dir=/data/M\uFFFDller', is not valid UTF-8; save the file in UTF-8", message);

        final byte[] onlyInAComment = "# für alle\nbelay.w=2 # für alle\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(Map.of("belay.w", "2"), read(onlyInAComment));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadEachEncodingWithAndWithoutByteOrderMark(final String name) throws IOException
    {
        final Charset charset = Charset.forName(name);
        assertEquals(TWO, read("\uFEFFbelay.node=alpha\nbelay.dir=/data\n".getBytes(charset)));
        assertEquals(TWO, read("belay.node=alpha\nbelay.dir=/data\n".getBytes(charset)));
    }

    @Test
    void shouldParseCommonHandwrittenSyntax() throws IOException
    {
        for (final String text : List.of(
            "belay.node=alpha\r\nbelay.dir=/data\r\n",
            "belay.node=alpha\rbelay.dir=/data",
            "belay.node: alpha\nbelay.dir /data",
            "  belay.node = alpha \u00A0\n\t\u00A0belay.dir\t=\t/data",
            "belay.node=\"alpha\"\nbelay.dir='/data'",
            "belay.node=al\\\n   pha\nbelay.dir=/da\\ \nta",
            "belay.node=alpha\n\uFEFFbelay.dir=/data",
            "! both\nbelay.node=alpha # this one\n# belay.dir=/no\nbelay.dir=/data   # a # b\\"))
        {
            assertEquals(TWO, read(text), text);
        }

        assertEquals(Map.of("a", "", "b", "", "c", "1#2", "d", "1 #2"), read("a # todo\nb= # todo\nc=1#2\nd=1 \\#2"));
        assertEquals(Map.of(), read(""));
    }

    @Test
    void shouldTreatHashAsPartOfPathOnlyIfDirectoryExists() throws IOException
    {
        final Path odd = Files.createDirectory(folder.resolve("disk #1"));
        assertEquals(Map.of("belay.dir", odd.toString()), read("belay.dir=" + odd));
        Files.delete(odd);
        assertEquals(Map.of("belay.dir", folder.resolve("disk").toString()), read("belay.dir=" + odd));
    }

    @ParameterizedTest
    @CsvSource({"~,~", "~/belay,~", "~alice/belay,~", "${HOME}/belay,variable", "/data/$USER,variable", "\"/data,quote",
        "a\tb,tab"})
    void shouldRejectPathWithUnexpandedShellSyntax(final String text, final String why)
    {
        final Exception ex = assertThrows(IllegalArgumentException.class, () -> InputText.path(text));
        assertTrue(ex.getMessage().contains(why), ex.getMessage());
    }

    @Test
    void shouldAcceptUnusualPathThatExists() throws IOException
    {
        assertEquals(Path.of("~x"), InputText.path("~x"));
        final Path odd = Files.createDirectories(folder.resolve("${HOME}"));
        assertEquals(odd, InputText.path(odd.toString()));
    }

    @Test
    void shouldReadWhatItWrites() throws IOException
    {
        final Map<String, String> odd = Map.of(
            "a", "C:\\belay\\", "b:c=d e", "1 # 2", "e", "", "f", "tab\there", "g", "Müller, 日本", "h", "# not a comment",
            "i", "a\"b", "j", "!x", "k.very.long", "~");
        final List<String> lines = PropertyFile.lines(odd.entrySet().stream()
            .map((entry) -> new DriverSetting(entry.getKey(), entry.getValue(), "file a\nb=c")).toList());

        assertEquals(odd, read(String.join("\n", lines)));
    }
}
