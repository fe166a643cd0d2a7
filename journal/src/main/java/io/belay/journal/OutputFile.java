package io.belay.journal;

import io.belay.support.api.Internal;
import io.belay.support.file.DurableFiles;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * An output destination named by the user. A regular file is replaced atomically, and keeps its owner and permissions where
 * possible. Symbolic links are followed, devices and pipes are written directly, and {@code -} means standard output.
 */
@Internal
public final class OutputFile
{
    private static final String STANDARD_OUTPUT = "-";
    private static final Path STANDARD_OUTPUT_FILE = Path.of("/proc/self/fd/1");
    private static final String DESCRIPTORS = "/proc/.+/fd";
    private static final int LINKS_MAX = 40;
    private static final int BUFFER_LENGTH = 64 * 1024;
    private static final Set<PosixFilePermission> OWNER_READ_WRITE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> GROUP_PERMISSIONS = PosixFilePermissions.fromString("---rwx---");

    private final Path requestedPath;
    private final Path file;
    private final Kind kind;

    /** Produces the content to write. */
    @FunctionalInterface
    public interface Content
    {
        /**
         * Writes the content.
         *
         * @param out the destination. A write error is reported even if a wrapping stream swallows it.
         * @throws IOException if the content cannot be produced.
         */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Thrown if the destination cannot be written. The message names the file, the cause and, unless obvious, the remedy. */
    public static final class WriteException extends IOException
    {
        private static final long serialVersionUID = 1;

        private final boolean isForStandardOutput;

        private WriteException(final OutputFile file, final String reason, final IOException cause)
        {
            super("cannot write " + file.requestedPath + ": " + reason, cause);
            isForStandardOutput = file.isStandardOutput();
        }

        /**
         * Returns whether the destination is standard output, for which the process must distinguish a full disk from a closed
         * pipe.
         */
        public boolean isForStandardOutput()
        {
            return isForStandardOutput;
        }
    }

    private interface IoSupplier<T>
    {
        T get() throws IOException;
    }

    private interface IoAction
    {
        void run() throws IOException;
    }

    private enum Kind
    {
        /** A regular file, which is created or replaced. */
        REGULAR_FILE,
        /** A device, a pipe, or an open file descriptor under /proc. */
        STREAM,
        /** The standard output of this process, whose file offset may be shared with other processes. */
        STANDARD_OUTPUT
    }

    /** Records the first write error, which wrapping streams may swallow. */
    @SuppressWarnings("ReferenceEquality")
    private static final class ErrorRecordingStream extends OutputStream
    {
        private final OutputStream out;
        private IOException failure;

        ErrorRecordingStream(final OutputStream out)
        {
            this.out = out;
        }

        @Override
        public void write(final int value) throws IOException
        {
            write(new byte[]{(byte)value}, 0, 1);
        }

        @Override
        public void write(final byte[] bytes, final int offset, final int length) throws IOException
        {
            if (null != failure)
            {
                throw failure;
            }

            try
            {
                out.write(bytes, offset, length);
                if (System.out == out && System.out.checkError())
                {
                    throw new IOException("standard output is closed or full");
                }
            }
            catch (final IOException ex)
            {
                failure = ex;
                throw ex;
            }
        }
    }

    private OutputFile(final Path requestedPath, final Path file, final Kind kind)
    {
        this.requestedPath = requestedPath;
        this.file = file;
        this.kind = kind;
    }

    /**
     * Resolves a destination without modifying anything.
     *
     * @param requestedPath the path that the user gave.
     * @return the destination.
     * @throws WriteException if the path is a directory or a loop of symbolic links.
     */
    public static OutputFile of(final Path requestedPath) throws WriteException
    {
        if (STANDARD_OUTPUT.equals(requestedPath.toString()))
        {
            return new OutputFile(requestedPath, requestedPath, Kind.STANDARD_OUTPUT);
        }

        Path file = requestedPath.toAbsolutePath();
        try
        {
            for (int links = 0; Files.isSymbolicLink(file) && links < LINKS_MAX; links++)
            {
                final Path directory = file.getParent().toRealPath();
                if (directory.toString().matches(DESCRIPTORS))
                {
                    final boolean isOwn = directory.equals(STANDARD_OUTPUT_FILE.getParent().toRealPath()) &&
                        file.getFileName().equals(STANDARD_OUTPUT_FILE.getFileName());

                    return new OutputFile(requestedPath, file, isOwn ? Kind.STANDARD_OUTPUT : Kind.STREAM);
                }

                file = file.resolveSibling(Files.readSymbolicLink(file));
            }
        }
        catch (final IOException ex)
        {
            throw new OutputFile(requestedPath, file, Kind.REGULAR_FILE).toWriteException(ex);
        }

        final OutputFile found = new OutputFile(
            requestedPath, file, Files.exists(file) && !Files.isRegularFile(file) ? Kind.STREAM : Kind.REGULAR_FILE);
        if (Files.isSymbolicLink(file) || Files.isDirectory(file))
        {
            throw new WriteException(found, Files.isDirectory(file) ? "the path is a directory; specify a file in it" :
                "the path is a loop of symbolic links", null);
        }

        return found;
    }

    /**
     * Resolves a destination like {@link #of}, and creates any missing parent directories.
     *
     * @param requestedPath the path that the user gave.
     * @return the destination.
     * @throws WriteException if the path is a directory or a loop of symbolic links, or if a directory cannot be created.
     */
    public static OutputFile withParentDirectories(final Path requestedPath) throws WriteException
    {
        final OutputFile file = of(requestedPath);
        file.attempt(() -> Files.createDirectories(requestedPath.toAbsolutePath().getParent()));

        return file;
    }

    /**
     * Returns the path after following symbolic links.
     */
    public Path file()
    {
        return file;
    }

    /**
     * Returns whether the destination is a regular file, which is replaced atomically. Other writes cannot be undone.
     */
    public boolean isRegularFile()
    {
        return Kind.REGULAR_FILE == kind;
    }

    /**
     * Returns whether the destination is the standard output of this process.
     */
    public boolean isStandardOutput()
    {
        return Kind.STANDARD_OUTPUT == kind;
    }

    /**
     * Writes the content. A regular file is fsynced before this returns.
     *
     * @param content produces the bytes.
     * @throws WriteException if the destination cannot be written; a regular file is then unchanged.
     * @throws IOException if the content throws it.
     */
    public void write(final Content content) throws IOException
    {
        write(content, Long.toString(ProcessHandle.current().pid()));
    }

    /**
     * Writes the content like {@link #write(Content)}, for a file that has one writer at a time. The temporary file has a fixed
     * name, so the next writer removes any that a killed writer has left.
     *
     * @param content produces the bytes.
     * @param writer  becomes part of the temporary file's name.
     * @throws WriteException if the destination cannot be written; a regular file is then unchanged.
     * @throws IOException if the content throws it.
     */
    public void write(final Content content, final String writer) throws IOException
    {
        if (Kind.REGULAR_FILE == kind)
        {
            replace(content, file.resolveSibling("." + file.getFileName() + "." + writer + ".part"));
        }
        else if (Kind.STANDARD_OUTPUT == kind)
        {
            writeContent(System.out, content);
        }
        else
        {
            try (OutputStream out = attempt(() -> Files.newOutputStream(file, StandardOpenOption.APPEND)))
            {
                writeContent(out, content);
            }
        }
    }

    private void replace(final Content content, final Path temporaryFile) throws IOException
    {
        final boolean exists = Files.exists(file);
        if (exists && !Files.isWritable(file))
        {
            throw new WriteException(this, "this user has no write permission for the file", null);
        }

        try (FileChannel channel = attempt(() -> create(temporaryFile, exists)))
        {
            writeContent(Channels.newOutputStream(channel), content);
            attempt(() ->
            {
                if (exists)
                {
                    copyOwnerAndPermissions(temporaryFile);
                }

                channel.force(true);

                return Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE);
            });
        }
        finally
        {
            temporaryFile.toFile().delete(); // Has no effect after a successful rename.
        }

        DurableFiles.fsync(file.getParent()); // Makes the rename durable.
    }

    /** Creates the temporary file exclusively, so that a file or link that someone else has put there is never written to. */
    private static FileChannel create(final Path temporaryFile, final boolean isPrivate) throws IOException
    {
        Files.deleteIfExists(temporaryFile);
        final Set<StandardOpenOption> options = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

        return isPrivate ? FileChannel.open(temporaryFile, options, PosixFilePermissions.asFileAttribute(OWNER_READ_WRITE)) :
            FileChannel.open(temporaryFile, options);
    }

    private void copyOwnerAndPermissions(final Path temporaryFile) throws IOException
    {
        final PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
        final PosixFileAttributeView view = Files.getFileAttributeView(temporaryFile, PosixFileAttributeView.class);
        final Set<PosixFilePermission> permissions = EnumSet.copyOf(before.permissions());
        if (!before.group().equals(view.readAttributes().group()) && !tryRun(() -> view.setGroup(before.group())))
        {
            permissions.removeAll(GROUP_PERMISSIONS); // These permissions were meant for the original group.
        }

        if (!before.owner().equals(view.readAttributes().owner()))
        {
            tryRun(() -> view.setOwner(before.owner())); // Succeeds only for root.
        }

        view.setPermissions(permissions);
    }

    private static boolean tryRun(final IoAction action)
    {
        try
        {
            action.run();

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private void writeContent(final OutputStream target, final Content content) throws IOException
    {
        final ErrorRecordingStream recorder = new ErrorRecordingStream(target);
        final BufferedOutputStream out = new BufferedOutputStream(recorder, BUFFER_LENGTH);
        try
        {
            content.writeTo(out);
            out.flush();
        }
        catch (final IOException | RuntimeException ex)
        {
            if (null == recorder.failure)
            {
                throw ex;
            }
        }

        if (null != recorder.failure)
        {
            throw toWriteException(recorder.failure); // Takes precedence over any exception from the content.
        }
    }

    private <T> T attempt(final IoSupplier<T> step) throws WriteException
    {
        try
        {
            return step.get();
        }
        catch (final IOException ex)
        {
            throw toWriteException(ex);
        }
    }

    private WriteException toWriteException(final IOException ex)
    {
        final Path directory = file.toAbsolutePath().getParent();
        final String reason =
            !Files.isDirectory(directory) ? "there is no directory " + directory :
            ex instanceof AccessDeniedException ? "no permission to " +
                (isRegularFile() ? "create a file in " + directory : "open the file") :
            ex instanceof FileSystemException fileSystemError &&
            null != fileSystemError.getReason() ? fileSystemError.getReason() :
            null == ex.getMessage() ? ex.toString() : ex.getMessage();

        return new WriteException(this, reason, ex);
    }
}
