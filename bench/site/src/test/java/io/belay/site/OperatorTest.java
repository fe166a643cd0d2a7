package io.belay.site;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class OperatorTest
{
    @Test
    void shouldReadSecretsThatAreWrappedOverSeveralLines()
    {
        final String status = """
            WELL at 2027-01-04T21:07:19Z

            secrets of alpha, beta4, gamma5, beta: sends 7e34ea; accepts 7e34ea,
            88c9e6
            secrets of gamma: sends 7e34ea; accepts 7e34ea

            WARNING about something else
            """;

        assertEquals(List.of("secrets of alpha, beta4, gamma5, beta: sends 7e34ea; accepts 7e34ea, 88c9e6",
            "secrets of gamma: sends 7e34ea; accepts 7e34ea"), Operator.secretsIn(status));
    }
}
