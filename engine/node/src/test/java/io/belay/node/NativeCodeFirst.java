package io.belay.node;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.kv.lmdb.NativeCode;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Stores share a process with nodes in tests only. There Chronicle could be the first to load jffi, which fails for good with the
 * tests' Arabic digits.
 */
public final class NativeCodeFirst implements BeforeAllCallback
{
    @Override
    public void beforeAll(final ExtensionContext context) throws IOException
    {
        NativeCode.load(Path.of(System.getProperty("java.io.tmpdir")));
    }
}
