package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

class DistinctErrorHandlerTest
{
    @Test
    void shouldDistinguishErrorsByKindIgnoringNumbersInMessages()
    {
        final List<String> logged = new ArrayList<>();
        final DistinctErrorHandler errors = new DistinctErrorHandler((error) -> logged.add(error.getMessage()));
        for (int position = 0; position < 1_000; position += 32)
        {
            errors.onError(new IllegalStateException("requested replay start position=" + position + " is less than 4096"));
            errors.onError(new IllegalArgumentException("requested replay start position=" + position + " is less than 4096"));
        }

        errors.onError(new IllegalStateException());
        assertEquals(List.of("requested replay start position=0 is less than 4096",
            "requested replay start position=0 is less than 4096"), logged.subList(0, 2));
        assertEquals(3, logged.size());
    }
}
