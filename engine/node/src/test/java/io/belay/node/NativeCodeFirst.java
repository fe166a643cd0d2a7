package io.belay.node;

import java.io.IOException;
import java.util.List;

import com.kenai.jffi.Invoker;
import io.belay.support.process.NativeLibraries;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Chronicle could be the first to load jffi, which then fails for good with the tests' Arabic digits. */
public final class NativeCodeFirst implements BeforeAllCallback
{
    @Override
    public void beforeAll(final ExtensionContext context) throws IOException
    {
        NativeLibraries.load("jffi", List.of(NativeLibraries.temporaryDirectory()), Invoker::getInstance);
    }
}
