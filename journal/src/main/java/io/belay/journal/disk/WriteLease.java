package io.belay.journal.disk;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;

import com.kenai.jffi.ArrayFlags;
import com.kenai.jffi.Function;
import com.kenai.jffi.HeapInvocationBuffer;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.Type;
import io.belay.support.process.NativeLibraries;

/** Asks Linux for a write lease, which it grants only if no process has the file open or mapped. Thread-safe. */
final class WriteLease
{
    // The values on x86-64 and arm64.
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_WRLCK = 1;
    private static final int F_UNLCK = 2;
    private static final int SIGURG = 23;

    private final Function open;
    private final Function fcntl;
    private final Function close;

    /** Loads the native code, which is unpacked into the given directory if the temporary one is mounted {@code noexec}. */
    WriteLease(final Path directory) throws IOException
    {
        if (!"Linux".equals(System.getProperty("os.name")) ||
            !List.of("amd64", "aarch64").contains(System.getProperty("os.arch")))
        {
            throw new IOException("file leases need Linux on x86-64 or arm64");
        }

        NativeLibraries.load("jffi", List.of(NativeLibraries.temporaryDirectory(), directory), Invoker::getInstance);
        open = bind("open", Type.POINTER, Type.SINT);
        fcntl = bind("fcntl", Type.SINT, Type.SINT, Type.SINT64);
        close = bind("close", Type.SINT);
    }

    private static Function bind(final String name, final Type... parameters) throws IOException
    {
        final long address = Library.getDefault().getSymbolAddress(name);
        if (0 == address)
        {
            throw new IOException(name + " is not found in the C library");
        }

        return new Function(address, Type.SINT, parameters);
    }

    /** Takes the lease and releases it at once. Returns false if that fails for any reason. */
    boolean isAvailable(final Path file)
    {
        final int descriptor = open(file);
        if (descriptor < 0)
        {
            return false;
        }

        // The kernel signals the holder if the file is opened meanwhile. The default, SIGIO, would kill it; SIGURG is ignored.
        final boolean isGranted = fcntl(descriptor, F_SETSIG, SIGURG) && fcntl(descriptor, F_SETLEASE, F_WRLCK) &&
            fcntl(descriptor, F_SETLEASE, F_UNLCK);
        final HeapInvocationBuffer arguments = new HeapInvocationBuffer(close);
        arguments.putInt(descriptor);
        Invoker.getInstance().invokeInt(close, arguments);

        return isGranted;
    }

    private int open(final Path file)
    {
        final byte[] name = (file.toAbsolutePath() + "\0").getBytes(Charset.forName(System.getProperty("native.encoding")));
        final HeapInvocationBuffer arguments = new HeapInvocationBuffer(open);
        arguments.putArray(name, 0, name.length, ArrayFlags.IN);
        arguments.putInt(O_RDONLY_CLOEXEC);

        return Invoker.getInstance().invokeInt(open, arguments);
    }

    private boolean fcntl(final int descriptor, final int command, final int value)
    {
        final HeapInvocationBuffer arguments = new HeapInvocationBuffer(fcntl);
        arguments.putInt(descriptor);
        arguments.putInt(command);
        arguments.putLong(value);

        return 0 == Invoker.getInstance().invokeInt(fcntl, arguments);
    }
}
