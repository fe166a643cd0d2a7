package io.belay.journal.disk.internal;

import java.nio.file.OpenOption;

/** The option that opens a file with O_DIRECT. */
public final class DirectIo
{
    /** The class that has the option. It is looked up by name, because javac warns of any use, and that cannot be suppressed. */
    public static final String CLASS_NAME = "com.sun.nio.file.ExtendedOpenOption";
    public static final OpenOption OPTION = lookUp();

    private DirectIo()
    {
    }

    private static OpenOption lookUp()
    {
        try
        {
            return (OpenOption)Class.forName(CLASS_NAME).getField("DIRECT").get(null);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new LinkageError("direct I/O needs the module jdk.unsupported: add it with --add-modules", ex);
        }
    }
}
