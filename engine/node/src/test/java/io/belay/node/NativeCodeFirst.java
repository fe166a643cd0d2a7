package io.belay.node;

import java.io.IOException;
import java.util.List;

import com.kenai.jffi.Invoker;
import io.belay.support.process.NativeLibraries;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Loads jffi before Chronicle does, because Chronicle's attempt fails permanently with the Arabic digits of the tests' locale.
 */
public final class NativeCodeFirst implements BeforeAllCallback
{
    @Override
    public void beforeAll(final ExtensionContext context) throws IOException
    {
        NativeLibraries.load("jffi", List.of(NativeLibraries.temporaryDirectory()), Invoker::getInstance);
    }
}
