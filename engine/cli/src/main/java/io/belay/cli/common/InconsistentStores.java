package io.belay.cli.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The files with which {@code belay rebuild} tells {@code belay kv shards --check} that it has broken transactions of a store.
 * The shards themselves keep no trace of that.
 */
public final class InconsistentStores
{
    private InconsistentStores()
    {
    }

    /** Returns the file of a store, which exists until the operator deletes it. */
    public static Path file(final Path nodeDirectory, final String store)
    {
        return nodeDirectory.resolve("inconsistent-store-" + store);
    }

    /** Creates the file of a store. */
    public static void mark(final Path nodeDirectory, final String store) throws IOException
    {
        Files.writeString(file(nodeDirectory, store), problem(nodeDirectory, store) + "\n",
            StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }

    /** Describes the problem and its remedy. */
    public static String problem(final Path nodeDirectory, final String store)
    {
        return "Store '" + store + "' was rebuilt to txids at which only some shards have their part of a transaction. No " +
            "repair can undo that: rebuild it without txids, or correct the application's data and delete " +
            file(nodeDirectory, store);
    }
}
