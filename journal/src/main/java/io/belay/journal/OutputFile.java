package io.belay.journal;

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
 * Where a user wants a result. An ordinary file is replaced as a whole or stays as it is, and keeps its owner and permissions.
 * Links are followed, devices and pipes are written into, and {@code -} is standard output.
 */
public final class OutputFile
{
    private static final String STANDARD_OUTPUT = "-";
    private static final Path STANDARD_OUTPUT_FILE = Path.of("/proc/self/fd/1");
    private static final String DESCRIPTORS = "/proc/.+/fd";
    private static final int LINKS_MAX = 40;
    private static final int BUFFER_LENGTH = 64 * 1024;
    private static final Set<PosixFilePermission> OF_OWNER = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OF_GROUP = PosixFilePermissions.fromString("---rwx---");

    private final Path named;
    private final Path file;
    private final Kind kind;

    /** What is to be written. */
    @FunctionalInterface
    public interface Content
    {
        /**
         * @param out to write to. A failure that a stream around it swallows is told all the same.
         * @throws IOException when there is nothing to write.
         */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Says in its message which file cannot be written, why, and what to do where that is not plain. */
    public static final class WriteException extends IOException
    {
        private static final long serialVersionUID = 1;

        private final boolean isOfStandardOutput;

        private WriteException(final OutputFile file, final String reason, final IOException cause)
        {
            super("cannot write " + file.named + ": " + reason, cause);
            isOfStandardOutput = file.isStandardOutput();
        }

        /**
         * @return whether it is standard output: the process itself tells a full disk from a reader that has gone.
         */
        public boolean isOfStandardOutput()
        {
            return isOfStandardOutput;
        }
    }

    private interface Step<T>
    {
        T take() throws IOException;
    }

    private interface Change
    {
        void make() throws IOException;
    }

    private enum Kind
    {
        /** Replaced, or made. */
        ORDINARY,
        /** A device, a pipe, or a file that somebody has opened for this process. */
        STREAM,
        /** That of this process, whose place in a file it shares with others. */
        STANDARD_OUTPUT
    }

    /** Keeps its first failure, which streams around it may forget. */
    private static final class Kept extends OutputStream
    {
        private final OutputStream out;
        private IOException failure;

        Kept(final OutputStream out)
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
                    throw new IOException("standard output takes nothing more");
                }
            }
            catch (final IOException ex)
            {
                failure = ex;
                throw ex;
            }
        }
    }

    private OutputFile(final Path named, final Path file, final Kind kind)
    {
        this.named = named;
        this.file = file;
        this.kind = kind;
    }

    /**
     * Looks at what stands there, and changes nothing.
     *
     * @param named by the user.
     * @return where that leads.
     * @throws WriteException when it is a directory or a circle of links.
     */
    public static OutputFile of(final Path named) throws WriteException
    {
        if (STANDARD_OUTPUT.equals(named.toString()))
        {
            return new OutputFile(named, named, Kind.STANDARD_OUTPUT);
        }

        Path file = named.toAbsolutePath();
        try
        {
            for (int links = 0; Files.isSymbolicLink(file) && links < LINKS_MAX; links++)
            {
                final Path folder = file.getParent().toRealPath();
                if (folder.toString().matches(DESCRIPTORS))
                {
                    final boolean isOwn = folder.equals(STANDARD_OUTPUT_FILE.getParent().toRealPath()) &&
                        file.getFileName().equals(STANDARD_OUTPUT_FILE.getFileName());

                    return new OutputFile(named, file, isOwn ? Kind.STANDARD_OUTPUT : Kind.STREAM);
                }

                file = file.resolveSibling(Files.readSymbolicLink(file));
            }
        }
        catch (final IOException ex)
        {
            throw new OutputFile(named, file, Kind.ORDINARY).refusal(ex);
        }

        final OutputFile found = new OutputFile(
            named, file, Files.exists(file) && !Files.isRegularFile(file) ? Kind.STREAM : Kind.ORDINARY);
        if (Files.isSymbolicLink(file) || Files.isDirectory(file))
        {
            throw new WriteException(found, Files.isDirectory(file) ? "it is a directory; name a file in it" :
                "its links lead in a circle", null);
        }

        return found;
    }

    /**
     * As {@link #of}, and makes the folders on the way.
     *
     * @param named by the user.
     * @return where that leads.
     * @throws WriteException when it is a directory or a circle of links, or a folder cannot be made.
     */
    public static OutputFile inNewFolder(final Path named) throws WriteException
    {
        final OutputFile file = of(named);
        file.attempt(() -> Files.createDirectories(named.toAbsolutePath().getParent()));

        return file;
    }

    /**
     * @return the file itself, behind all links.
     */
    public Path file()
    {
        return file;
    }

    /**
     * @return whether it is a file that is replaced as a whole. What is written elsewhere cannot be taken back.
     */
    public boolean isOrdinary()
    {
        return Kind.ORDINARY == kind;
    }

    /**
     * @return whether what is written goes where the words of a command go.
     */
    public boolean isStandardOutput()
    {
        return Kind.STANDARD_OUTPUT == kind;
    }

    /**
     * Writes all, and forces it to the disk.
     *
     * @param content to write.
     * @throws WriteException when it cannot be written; an ordinary file is as it was.
     * @throws IOException    of the content.
     */
    public void write(final Content content) throws IOException
    {
        write(content, Long.toString(ProcessHandle.current().pid()));
    }

    /**
     * The same for a file that has one writer at a time. What that leaves when it is killed the next one removes.
     *
     * @param content to write.
     * @param writer  in the name of the file that is not finished.
     * @throws WriteException when it cannot be written; an ordinary file is as it was.
     * @throws IOException    of the content.
     */
    public void write(final Content content, final String writer) throws IOException
    {
        if (Kind.ORDINARY == kind)
        {
            replace(content, file.resolveSibling("." + file.getFileName() + "." + writer + ".part"));
        }
        else if (Kind.STANDARD_OUTPUT == kind)
        {
            fill(System.out, content);
        }
        else
        {
            try (OutputStream out = attempt(() -> Files.newOutputStream(file, StandardOpenOption.APPEND)))
            {
                fill(out, content);
            }
        }
    }

    private void replace(final Content content, final Path part) throws IOException
    {
        final boolean isThere = Files.exists(file);
        if (isThere && !Files.isWritable(file))
        {
            throw new WriteException(this, "this user may not write to it", null);
        }

        try (FileChannel channel = attempt(() -> create(part, isThere)))
        {
            fill(Channels.newOutputStream(channel), content);
            attempt(() ->
            {
                if (isThere)
                {
                    keepAccess(part);
                }

                channel.force(true);

                return Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            });
        }
        finally
        {
            part.toFile().delete(); // Where it was finished, there is none.
        }

        DurableFiles.force(file.getParent()); // The name, too.
    }

    /** Never into what somebody else has put there. */
    private static FileChannel create(final Path part, final boolean isPrivate) throws IOException
    {
        Files.deleteIfExists(part);
        final Set<StandardOpenOption> options = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

        return isPrivate ? FileChannel.open(part, options, PosixFilePermissions.asFileAttribute(OF_OWNER)) :
            FileChannel.open(part, options);
    }

    private void keepAccess(final Path part) throws IOException
    {
        final PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
        final PosixFileAttributeView view = Files.getFileAttributeView(part, PosixFileAttributeView.class);
        final Set<PosixFilePermission> permissions = EnumSet.copyOf(before.permissions());
        if (!before.group().equals(view.readAttributes().group()) && !isDone(() -> view.setGroup(before.group())))
        {
            permissions.removeAll(OF_GROUP); // They were another group's.
        }

        if (!before.owner().equals(view.readAttributes().owner()))
        {
            isDone(() -> view.setOwner(before.owner())); // Root may.
        }

        view.setPermissions(permissions);
    }

    private static boolean isDone(final Change change)
    {
        try
        {
            change.make();

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private void fill(final OutputStream target, final Content content) throws IOException
    {
        final Kept kept = new Kept(target);
        final BufferedOutputStream out = new BufferedOutputStream(kept, BUFFER_LENGTH);
        try
        {
            content.writeTo(out);
            out.flush();
        }
        catch (final IOException | RuntimeException ex)
        {
            if (null == kept.failure)
            {
                throw ex;
            }
        }

        if (null != kept.failure)
        {
            throw refusal(kept.failure); // Whatever the content has made of it.
        }
    }

    private <T> T attempt(final Step<T> step) throws WriteException
    {
        try
        {
            return step.take();
        }
        catch (final IOException ex)
        {
            throw refusal(ex);
        }
    }

    private WriteException refusal(final IOException ex)
    {
        final Path folder = file.toAbsolutePath().getParent();
        final String reason =
            !Files.isDirectory(folder) ? "there is no directory " + folder :
            ex instanceof AccessDeniedException ? "no permission to " + (isOrdinary() ? "make a file in " + folder : "open it") :
            ex instanceof FileSystemException refused && null != refused.getReason() ? refused.getReason() :
            null == ex.getMessage() ? ex.toString() : ex.getMessage();

        return new WriteException(this, reason, ex);
    }
}
