package io.belay.system;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZInputStream;
import org.tukaani.xz.XZOutputStream;

/**
 * Writes and reads the archives of a {@link Release}, which are zip files compressed as a whole with xz. Each is decompressed
 * once into {@code target/released}, which all test processes share.
 */
final class ReleaseArchive
{
    private static final Path CACHE = Path.of("target", "released").toAbsolutePath();
    private static final byte[] ZEROS = new byte[1 << 16];
    /** Longer files are preallocated and almost empty. Zip expands their zeros much faster than xz does. */
    private static final long DEFLATED_LENGTH_MIN = 16 << 20;

    private interface Expansion
    {
        void write(InputStream zip, Path target) throws IOException;
    }

    private ReleaseArchive()
    {
    }

    static void pack(final Path directory, final Path archive) throws IOException
    {
        final LZMA2Options options = new LZMA2Options();
        try (ZipOutputStream zip = new ZipOutputStream(new XZOutputStream(Files.newOutputStream(archive), options)))
        {
            for (final Path path : contentOf(directory))
            {
                final boolean isDirectory = Files.isDirectory(path);
                zip.setLevel(Files.size(path) < DEFLATED_LENGTH_MIN ? Deflater.NO_COMPRESSION : Deflater.BEST_COMPRESSION);
                zip.putNextEntry(new ZipEntry(directory.relativize(path) + (isDirectory ? "/" : "")));
                if (!isDirectory)
                {
                    Files.copy(path, zip);
                }

                zip.closeEntry();
            }
        }
    }

    /** Returns the archive as a jar, which the caller must not change. */
    static Path jar(final Path archive)
    {
        return cached(archive, ".jar", Files::copy);
    }

    /** Copies the content of the archive into a directory. */
    static void unpack(final Path archive, final Path directory) throws IOException
    {
        final byte[] block = new byte[ZEROS.length];
        try (DataInputStream blocks = new DataInputStream(
            new BufferedInputStream(Files.newInputStream(cached(archive, ".blocks", ReleaseArchive::writeBlocks)))))
        {
            for (String name = blocks.readUTF(); !name.isEmpty(); name = blocks.readUTF())
            {
                Files.createDirectories(directory.resolve(name.substring(0, name.lastIndexOf('/') + 1)));
                if (!name.endsWith("/"))
                {
                    readFile(blocks, block, directory.resolve(name));
                }
            }
        }
    }

    private static List<Path> contentOf(final Path directory) throws IOException
    {
        try (Stream<Path> paths = Files.walk(directory))
        {
            return paths.skip(1).sorted().toList();
        }
    }

    private static synchronized Path cached(final Path archive, final String suffix, final Expansion expansion)
    {
        try (FileChannel lock = FileChannel.open(
            Files.createDirectories(CACHE).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            final byte[] compressed = Files.readAllBytes(archive);
            final CRC32 checksum = new CRC32();
            checksum.update(compressed);
            final Path target = CACHE.resolve(archive.getParent().getFileName() + "-" + checksum.getValue() + suffix);
            lock.lock();
            if (!Files.exists(target))
            {
                final Path partial = CACHE.resolve("partial");
                Files.deleteIfExists(partial);
                final boolean verifiesChecksum = false; // Zip has its own checksums, which are much faster to compute.
                final InputStream zip = new XZInputStream(new ByteArrayInputStream(compressed), -1, verifiesChecksum);
                expansion.write(new BufferedInputStream(zip, ZEROS.length), partial);
                Files.move(partial, target);
            }

            return target;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Writes the name of each entry and the blocks of each file, and finally an empty name. */
    private static void writeBlocks(final InputStream zip, final Path target) throws IOException
    {
        final byte[] block = new byte[ZEROS.length];
        try (ZipInputStream entries = new ZipInputStream(zip);
            DataOutputStream blocks = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(target))))
        {
            for (ZipEntry entry = entries.getNextEntry(); null != entry; entry = entries.getNextEntry())
            {
                blocks.writeUTF(entry.getName());
                if (!entry.isDirectory())
                {
                    writeFile(entries, block, blocks);
                }
            }

            blocks.writeUTF("");
        }
    }

    /** Writes the length, offset and bytes of each block that is not all zeros, and then 0 and the length of the file. */
    private static void writeFile(final InputStream file, final byte[] block, final DataOutputStream blocks) throws IOException
    {
        long offset = 0;
        int length;
        while ((length = file.readNBytes(block, 0, block.length)) > 0)
        {
            if (!Arrays.equals(block, 0, length, ZEROS, 0, length))
            {
                blocks.writeInt(length);
                blocks.writeLong(offset);
                blocks.write(block, 0, length);
            }

            offset += length;
        }

        blocks.writeInt(0);
        blocks.writeLong(offset);
    }

    private static void readFile(final DataInputStream blocks, final byte[] block, final Path target) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw"))
        {
            for (int length = blocks.readInt(); length > 0; length = blocks.readInt())
            {
                file.seek(blocks.readLong());
                blocks.readFully(block, 0, length);
                file.write(block, 0, length);
            }

            file.setLength(blocks.readLong());
        }
    }
}
