package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.spi.ToolProvider;

/** Runs a tool of the JDK, such as javac or jar, in this process. */
final class JdkTool
{
    private JdkTool()
    {
    }

    /** Fails the test with the tool's output unless the tool succeeds. */
    static void run(final String name, final Object... arguments)
    {
        final StringWriter output = new StringWriter();
        final PrintWriter writer = new PrintWriter(output, true);
        final String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);

        assertEquals(0, ToolProvider.findFirst(name).orElseThrow().run(writer, writer, words), output::toString);
    }
}
