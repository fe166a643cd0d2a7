package io.belay.node.internal;

import io.belay.wake.SharedAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A text file in the media driver's directory that is valid for one run of a node. Its first line is the node's instance.
 */
public record InstanceFile(Path path, long instance)
{
    /** Replaces the file atomically. */
    public void write(final String text) throws IOException
    {
        final Path next = path.resolveSibling(path.getFileName() + ".new");
        Files.writeString(next, instance + "\n" + text);
        SharedAccess.grant(next);
        Files.move(next, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns the text, which is empty if another run wrote the file. */
    public String read() throws IOException
    {
        final String text = Files.readString(path);
        final String firstLine = instance + "\n";

        return text.startsWith(firstLine) ? text.substring(firstLine.length()) : "";
    }
}
