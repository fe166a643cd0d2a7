package io.belay.files;

import static io.belay.files.SupervisedWorker.describe;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

import org.junit.jupiter.api.Test;

class SupervisedWorkerTest
{
    @Test
    void shouldDescribeFileSystemErrorsWithoutClassNames()
    {
        final String denied = "permission denied for user " + System.getProperty("user.name") + ": /cold/a";
        assertEquals(denied, describe(new AccessDeniedException("/cold/a")));
        assertEquals(denied, describe(new UncheckedIOException(new AccessDeniedException("/cold/a"))));
        assertEquals("file exists: /cold/a", describe(new FileAlreadyExistsException("/cold/a")));
        assertEquals("no such file or object: a", describe(new NoSuchFileException("a")));
        assertEquals("/cold/a: Read-only file system",
            describe(new FileSystemException("/cold/a", null, "Read-only file system")));
        assertEquals("cannot write", describe(new UncheckedIOException("cannot write", new IOException("full"))));
    }
}
