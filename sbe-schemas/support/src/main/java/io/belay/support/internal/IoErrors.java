package io.belay.support.internal;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes I/O errors to users. The message of a file system exception is often only a path, and its class is the reason. */
public final class IoErrors
{
    private IoErrors()
    {
    }

    /** Returns the message of a failure, with the reason in words if the message lacks it. */
    public static String describe(final Throwable failure)
    {
        if (failure instanceof UncheckedIOException && failure.getCause().toString().equals(failure.getMessage()))
        {
            return describe(failure.getCause());
        }

        if (failure instanceof FileSystemException fileError && null == fileError.getReason())
        {
            final String reason =
                failure instanceof AccessDeniedException ? "permission denied for user " + System.getProperty("user.name") :
                failure instanceof NoSuchFileException ? "no such file or directory" :
                failure instanceof FileAlreadyExistsException ? "file exists" :
                failure instanceof NotDirectoryException ? "not a directory" :
                failure instanceof DirectoryNotEmptyException ? "directory not empty" : null;

            return null == reason ? failure.toString() : reason + ": " + failure.getMessage();
        }

        return null == failure.getMessage() ? failure.toString() : failure.getMessage();
    }
}
